using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>A job of the day.</summary>
internal sealed record DayJob(int Number, DayWork Work, Instant At)
{
    /// <summary>When CI submits it again, with its key; null if it does not.</summary>
    public Instant? RepeatedAt { get; init; }

    /// <summary>Whether its script takes more and more memory, or its command spins on all cores.</summary>
    public bool RunsAway { get; init; }

    /// <summary>Whether its first worker dies under it.</summary>
    public bool LosesWorker { get; init; }

    public override string ToString() => $"job {Number} (work {Work.Number}, {Work.Kind})";
}
