using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>What a process does during its running time.</summary>
/// <param name="CpuPercent">CPU use in percent of a core.</param>
/// <param name="Descriptors">Open file descriptors.</param>
public sealed record ProcessProgram(int CpuPercent, MemoryCurve Memory, int Descriptors)
{
    /// <summary>The children that it starts, by time.</summary>
    public IReadOnlyList<Birth> Births { get; init; } = [];

    /// <summary>When it ends by itself; null for never.</summary>
    public Duration? Length { get; init; }

    public bool IgnoresTerm { get; init; }

    /// <summary>Whether it starts a new session.</summary>
    public bool LeadsSession { get; init; }

    /// <summary>Whether it adopts orphaned descendants instead of the worker.</summary>
    public bool IsSubreaper { get; init; }

    /// <summary>Whether it waits for its children. If not, they stay zombies as long as it lives.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>The same, but all processes ignore SIGTERM.</summary>
    public ProcessProgram Deaf() => this with
    {
        IgnoresTerm = true,
        Births = [.. Births.Select(birth => birth with { Child = birth.Child.Deaf() })],
    };
}

/// <summary>The start of a child.</summary>
/// <param name="At">In running time of the parent.</param>
public readonly record struct Birth(Duration At, ProcessProgram Child);

public enum MemoryShape : byte { Flat, Leak, Spike, Sawtooth }

/// <summary>Memory use over a process's running time.</summary>
/// <param name="Low">The initial size in bytes.</param>
/// <param name="High">The maximum size.</param>
/// <param name="Begins">Until then it stays constant.</param>
/// <param name="Step">For a leak, the time until it reaches <paramref name="High"/>; for a spike, its length;
/// for a sawtooth, its period.</param>
public readonly record struct MemoryCurve(
    MemoryShape Shape, long Low, long High, Duration Begins, Duration Step)
{
    public static MemoryCurve Flat(long bytes) =>
        new(MemoryShape.Flat, bytes, bytes, Duration.Zero, Duration.Zero);

    public long At(Duration running)
    {
        if (Shape == MemoryShape.Flat || running < Begins) return Low;
        var since = running - Begins;
        return Shape switch
        {
            MemoryShape.Leak => Low + Share(Math.Min(since.Nanoseconds, Step.Nanoseconds)),
            MemoryShape.Spike => since < Step ? High : Low,
            MemoryShape.Sawtooth => Low + Share(since.Nanoseconds % Step.Nanoseconds),
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {Shape}"),
        };
    }

    private long Share(long nanoseconds) => (long)((Int128)(High - Low) * nanoseconds / Step.Nanoseconds);
}
