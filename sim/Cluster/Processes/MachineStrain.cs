using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>How hard a worker's machine really works. Rules compare the worker's own verdict with
/// it.</summary>
internal sealed class MachineStrain
{
    // A worker filters its samples, loses some, and has a grace period.
    private static readonly Duration KnownWithin = Duration.FromSeconds(8);

    private Dictionary<SimProcess, long> _cpuNanoseconds = [];
    private Instant _notedAt = Instant.Zero;
    private Instant _nearLimitUntil = Instant.Zero;
    private Instant _beyondLimitSince = Instant.Never;

    /// <summary>Whether it was so near a limit lately that its worker may refuse work.</summary>
    public bool WasNearLimit(Instant now) => now < _nearLimitUntil;

    public bool IsBeyondLimit => _beyondLimitSince != Instant.Never;

    /// <summary>Whether it has been far beyond a limit for so long that its worker must refuse
    /// work.</summary>
    public bool StaysBeyondLimit => _beyondLimitSince <= _notedAt - KnownWithin;

    public void Note(Instant now, IEnumerable<SimProcess> running, int cores, double memoryShare)
    {
        var used = running.ToDictionary(process => process, process => process.Tree.Family.CpuNanoseconds);
        var added = used.Sum(one => one.Value - _cpuNanoseconds.GetValueOrDefault(one.Key));
        var cpuShare = (double)added / Math.Max(1, (now - _notedAt).Nanoseconds) / cores;
        _cpuNanoseconds = used;
        _notedAt = now;
        if (cpuShare > 0.85 || memoryShare > 0.75) _nearLimitUntil = now + (KnownWithin * 2);
        var isBeyond = cpuShare > 1.3 || memoryShare > 0.98;
        _beyondLimitSince = isBeyond ? Instant.Sooner(_beyondLimitSince, now) : Instant.Never;
    }
}
