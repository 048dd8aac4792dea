using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>A process and all its descendants. This is the truth about a workload's tree.</summary>
public sealed class ProcessFamily(Instant startedAt)
{
    private readonly List<ProcessEntry> _living = [];
    private double _cpuNanoseconds;

    /// <summary>Running processes, in the order of their start.</summary>
    public IReadOnlyList<ProcessEntry> Living => _living;

    /// <summary>The first process, which may have ended.</summary>
    public ProcessEntry Root { get; internal set; } = null!;

    /// <summary>How long the family has been running, without pauses. Its processes act by this
    /// time.</summary>
    public Duration Running { get; private set; }

    /// <summary>CPU time of all its processes.</summary>
    public long CpuNanoseconds => (long)_cpuNanoseconds;

    /// <summary>How many processes were started in all.</summary>
    public int Started { get; private set; }

    public int CpuPercent => _living.Sum(entry => entry.Program.CpuPercent);

    public long MemoryBytes => _living.Sum(entry => entry.MemoryBytes);

    public int Descriptors => _living.Sum(entry => entry.Descriptors);

    /// <summary>The time up to which it was simulated.</summary>
    internal Instant At { get; private set; } = startedAt;

    /// <summary>How it is throttled.</summary>
    internal Hold Held { get; set; } = Hold.None;

    /// <summary>Whether it must not start more users.</summary>
    internal bool IsRampHeld { get; set; }

    internal Duration? DueAt => IsRampHeld ? null : _living.Min(entry => entry.DueAt);

    internal void Add(ProcessEntry entry)
    {
        _living.Add(entry);
        Started++;
    }

    internal void Remove(ProcessEntry entry) => _living.Remove(entry);

    /// <summary>Simulates time, up to the next action at most.</summary>
    internal void Pass(Instant until)
    {
        var share = Held.ShareOf(CpuPercent);
        var (left, due) = (until - At, DueAt);
        var ran = new Duration((long)(left.Nanoseconds * share));
        if (due is { } next && next - Running <= ran)
        {
            ran = Duration.Longer(Duration.Zero, next - Running);
            left = Duration.Shorter(left, new Duration((long)Math.Ceiling(ran.Nanoseconds / share)));
        }

        if (!IsRampHeld) Running += ran;
        At += left;
        _cpuNanoseconds += ran.Nanoseconds * (CpuPercent / 100.0);
        foreach (var entry in _living) entry.Pass(ran.Nanoseconds);
    }
}

/// <summary>A throttle of a family.</summary>
/// <param name="RunPermille">Share of the time in which it may run.</param>
/// <param name="CpuPercent">Its CPU quota; null for none.</param>
/// <param name="LeakPermille">Share of the throttle that has no effect.</param>
public readonly record struct Hold(int RunPermille, int? CpuPercent, int LeakPermille)
{
    public static readonly Hold None = new(1000, null, 0);

    /// <summary>Whether it is paused at times. A paused process does not react to SIGTERM.</summary>
    public bool IsPaused => RunPermille < 1000 && LeakPermille < 1000;

    /// <summary>The share of time in which it runs.</summary>
    /// <param name="wanted">The CPU use that it would have, in percent of a core.</param>
    internal double ShareOf(int wanted)
    {
        var share = RunPermille / 1000.0;
        if (CpuPercent is { } quota && quota < wanted) share *= (double)quota / wanted;
        return share + ((1 - share) * LeakPermille / 1000);
    }
}
