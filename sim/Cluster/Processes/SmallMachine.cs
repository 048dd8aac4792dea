using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The memory of a worker that has little, with the host's <see cref="MemoryWatch"/>.</summary>
/// <remarks>The kernel needs time to give pages to a process, and to free those of an evicted one.</remarks>
public sealed class SmallMachine(World world, SimMachine machine, int place, long totalBytes)
{
    private const long WorkerBytes = 100L << 20;
    private const long BytesPerNanosecond = 2;

    private readonly List<Resident> _residents = [];
    private readonly MemoryWatch _watch = new();
    private Instant _lookedAt;

    public MemoryRoom Room => new(WorkerBytes + _residents.Sum(one => one.Bytes), totalBytes);

    /// <summary>The most that was ever used.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>What the machine looked like at each eviction.</summary>
    public List<EvictionScene> Evictions { get; } = [];

    internal void Add(SimProcess process, long limitBytes)
    {
        _residents.Add(new Resident(process, limitBytes));
        if (_residents.Count == 1) LookAfter(Duration.Zero);
    }

    private void LookAfter(Duration pause)
    {
        _lookedAt = world.Now;
        world.Scheduler.After(pause, new MemoryLookDue(this, place));
    }

    private void Look()
    {
        var before = Room.UsedBytes;
        MovePages((world.Now - _lookedAt).Nanoseconds * BytesPerNanosecond);
        if (_residents.Count == 0) return;
        var (room, holders) = (Room, _residents.ConvertAll(one => one.Holder));
        PeakBytes = Math.Max(PeakBytes, room.UsedBytes);
        if (_watch.Observe(room, holders, world.Now) && _watch.Choose(room, holders, world.Now) is { } chosen)
        {
            var evicted = _residents[holders.IndexOf(chosen)];
            var others = _residents.FindAll(one => one != evicted);
            Evictions.Add(new EvictionScene(
                evicted.Use, [.. others.Where(one => !one.Holder.IsEvicted).Select(one => one.Use)],
                room.FreeBytes, room.UsedBytes < before && others.Exists(one => one.Holder.IsEvicted)));
            world.Processes.Evict(evicted.Process, evicted.Bytes);
        }

        LookAfter(room.Pause);
    }

    private void MovePages(long bytesMax)
    {
        machine.AdvanceTo(world.Now);
        var share = bytesMax / Math.Max(1, _residents.Count(one => one.Wanted > one.Bytes));
        foreach (var one in _residents)
        {
            var bytes = one.Holder.IsEvicted ? one.Bytes - bytesMax : Math.Min(one.Wanted, one.Bytes + share);
            if (bytes > one.PeakBytes) (one.PeakBytes, one.GrewAt) = (bytes, world.Now);
            one.Bytes = Math.Max(0, bytes);
            one.Holder.Observe(one.Bytes, world.Now);
        }

        _residents.RemoveAll(one => one.Bytes == 0 && !one.Process.IsRunning);
    }

    private sealed class Resident(SimProcess process, long limitBytes)
    {
        public SimProcess Process => process;

        public MemoryHolder Holder { get; } = new(limitBytes);

        public long Bytes { get; set; }

        public long PeakBytes { get; set; }

        public Instant GrewAt { get; set; }

        public long Wanted =>
            process is { IsRunning: true, IsDone: false } ? process.Tree.Family.MemoryBytes : 0;

        public MemoryUse Use => new(process, Bytes, GrewAt);
    }

    private sealed class MemoryLookDue(SmallMachine machine, int place) : SimEvent(place)
    {
        public override ulong Identity => (2UL << 56) | ((ulong)(Lane + 1) << 32);

        public override void Fire() => machine.Look();

        public override string ToString() => "looks at the free memory";
    }
}

/// <param name="GrewAt">When the workload last reached a new peak.</param>
public sealed record MemoryUse(SimProcess Process, long Bytes, Instant GrewAt);

/// <param name="IsRecovering">Whether the free memory was growing after an earlier eviction.</param>
public sealed record EvictionScene(
    MemoryUse Evicted, IReadOnlyList<MemoryUse> Others, long FreeBytes, bool IsRecovering);
