using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>A process in its machine's table, until somebody has waited for it.</summary>
/// <param name="startTicks">In hundredths of a second since the machine's start.</param>
/// <param name="bornAt">In running time of its family.</param>
public sealed class ProcessEntry(
    int id, int parent, long startTicks, ProcessFamily family, ProcessProgram program, Duration bornAt)
{
    private double _cpuNanoseconds;
    private int _births;

    public int Id { get; } = id;

    /// <summary>Its parent, or the process that adopted it.</summary>
    public int Parent { get; internal set; } = parent;

    /// <summary>Identifies the process together with <see cref="Id"/>, because ids are reused.</summary>
    public long StartTicks { get; } = startTicks;

    public ProcessFamily Family { get; } = family;

    public ProcessProgram Program { get; } = program;

    public int Session { get; internal init; }

    public int Group { get; internal init; }

    public bool IsZombie { get; private set; }

    /// <summary>Whether it got SIGTERM while it was paused.</summary>
    public bool IsTermPending { get; internal set; }

    public long CpuNanoseconds => (long)_cpuNanoseconds;

    /// <summary>CPU time of children that it waited for, and their children.</summary>
    public long ReapedCpuNanoseconds { get; internal set; }

    public long MemoryBytes => IsZombie ? 0 : Program.Memory.At(Family.Running - bornAt);

    public int Descriptors => IsZombie ? 0 : Program.Descriptors;

    /// <summary>Whether it will start more children.</summary>
    public bool StartsMore => !IsZombie && _births < Program.Births.Count;

    /// <summary>When it acts next, in running time of its family; null for never.</summary>
    internal Duration? DueAt
    {
        get
        {
            if (IsZombie) return null;
            Duration? birth = StartsMore ? bornAt + Program.Births[_births].At : null;
            Duration? end = Program.Length is { } length ? bornAt + length : null;
            if (birth is null || end is null) return birth ?? end;
            return Duration.Shorter(birth.Value, end.Value);
        }
    }

    /// <summary>Whether its next action is to end.</summary>
    internal bool IsEndDue => Program.Length is { } length && DueAt == bornAt + length;

    internal void Pass(double ran) => _cpuNanoseconds += ran * Program.CpuPercent / 100;

    /// <summary>The next child to start.</summary>
    internal ProcessProgram TakeBirth() => Program.Births[_births++].Child;

    internal void End() => IsZombie = true;
}
