using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Reads the free memory for a <see cref="MemoryWatch"/>, and evicts what that chooses.</summary>
/// <remarks>It has a thread of its own, because the node and the thread pool can be busy for longer than the
/// reserve lasts. The thread ends with the last workload.</remarks>
internal sealed class MemoryWatcher(Func<MemoryRoom> read)
{
    private static readonly Duration PauseAfterFault = Duration.FromMilliseconds(50);

    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly MemoryWatch _watch = new();
    private readonly object _lock = new();
    private readonly Dictionary<IHeldTree, Watched> _trees = [];
    private bool _isRunning;

    /// <summary>All workers of a process share its memory, so they share one watcher. Null outside
    /// Linux.</summary>
    public static MemoryWatcher? OfProcess { get; } =
        Os.IsNative ? new(MemoryLimits.TightestOfProcess) : null;

    private Instant Now => Instant.Zero + Stopwatch.GetElapsedTime(_started).ToDuration();

    /// <param name="evict">Kills the tree at once.</param>
    public void Add(IHeldTree tree, IResourceEnforcer enforcer, long limitBytes, Action<TreeSize> evict)
    {
        lock (_lock)
        {
            _trees.Add(tree, new Watched(tree, enforcer, new MemoryHolder(limitBytes), evict));
            if (_isRunning) return;
            new Thread(Run) { IsBackground = true, Name = "memory watch" }.Start();
            _isRunning = true;
        }
    }

    /// <summary>Takes a regular sample, which shows whether the tree grows.</summary>
    public void Observe(IHeldTree tree, TreeReading reading)
    {
        var bytes = reading.Group?.MemoryBytes ?? reading.Processes.Sum(process => process.MemoryBytes);
        lock (_lock) _trees.GetValueOrDefault(tree)?.Holder.Observe(bytes, Now);
    }

    public void Remove(IHeldTree tree)
    {
        lock (_lock) _trees.Remove(tree);
    }

    private void Run()
    {
        while (true)
        {
            List<Watched> trees;
            lock (_lock)
            {
                trees = [.. _trees.Values];
                _isRunning = trees.Count > 0;
                if (!_isRunning) return;
            }

            Thread.Sleep((int)Look(trees).Milliseconds);
        }
    }

    /// <summary>Returns the time until the next look.</summary>
    private Duration Look(List<Watched> trees)
    {
        try
        {
            var (room, holders) = (read(), trees.ConvertAll(one => one.Holder));
            if (!_watch.Observe(room, holders, Now)) return room.Pause;
            foreach (var enforcer in trees.Select(one => one.Enforcer).Distinct()) enforcer.Refresh();
            var sizes = trees.ConvertAll(one => one.Tree.ReadSize());
            // A workload may have ended meanwhile.
            room = read();
            int chosen;
            lock (_lock)
            {
                for (var i = 0; i < holders.Count; i++) holders[i].Observe(sizes[i].MemoryBytes, Now);
                chosen = _watch.Choose(room, holders, Now) is { } holder ? holders.IndexOf(holder) : -1;
            }

            if (chosen >= 0) trees[chosen].Evict(sizes[chosen]);
            return Duration.Zero;
        }
        // No descriptor is left, for example. The sampler reads the same files, and logs the fault.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return PauseAfterFault;
        }
    }

    private sealed record Watched(
        IHeldTree Tree, IResourceEnforcer Enforcer, MemoryHolder Holder, Action<TreeSize> Evict);
}
