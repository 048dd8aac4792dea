using System.ComponentModel;
using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Portable;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Measures a load generator or a command by .NET's own calls. These cannot list what a command
/// starts, and cannot slow a process down.</summary>
internal sealed class PortableEnforcer : IResourceEnforcer
{
    public const string Kind = "portable";

    public string Name => Kind;

    public IHeldTree Hold(int root, bool holdsRoot, long? memoryLimit = null)
    {
        var tree = new PortableTree(holdsRoot);
        if (holdsRoot) tree.Add(root);
        return tree;
    }

    public void Refresh()
    {
    }

    public void Dispose()
    {
    }

    private sealed class PortableTree(bool holdsRoot) : IHeldTree
    {
        private readonly object _lock = new();

        // With its start time, because another process can get the id after its end.
        private (int Id, DateTime Start)? _known;

        public void Add(int command)
        {
            lock (_lock) _known = Ask<(int, DateTime)?>(command, process => (command, process.StartTime));
        }

        public TreeReading? Read(Instant at) => Ask(process => new TreeReading(
            at,
            [
                new ProcessReading(
                    process.Id, process.StartTime.Ticks, process.TotalProcessorTime.Ticks * 100, 0,
                    process.WorkingSet64, process.HandleCount, IsZombie: false),
            ]));

        public void Throttle(ThrottleOrder? order)
        {
        }

        // A supervisor that was killed has not ended its command.
        public int Kill()
        {
            if (holdsRoot) return 0;
            lock (_lock)
            {
                var killed = Ask(process =>
                {
                    PortableChildren.KillTree(process);
                    return 1;
                });
                _known = null;
                return killed;
            }
        }

        public TreeEnd? ReadEnd() => null;

        public void Dispose()
        {
        }

        private T? Ask<T>(Func<Process, T> ask)
        {
            lock (_lock)
            {
                return _known is var (id, start)
                    ? Ask(id, process => process.StartTime == start ? ask(process) : default)
                    : default;
            }
        }

        private static T? Ask<T>(int id, Func<Process, T> ask)
        {
            try
            {
                using var process = Process.GetProcessById(id);
                return ask(process);
            }
            // It has ended, or is another user's by now.
            catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
            {
                return default;
            }
        }
    }
}
