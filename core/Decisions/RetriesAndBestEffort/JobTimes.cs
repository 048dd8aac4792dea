using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>What the deadline of a job depends on.</summary>
/// <param name="MaxWait">The job's own limit for its wait for cores, or the default.</param>
/// <param name="WaitsSince">The stamp from which its wait counts.</param>
/// <param name="Waited">The time since that stamp.</param>
/// <param name="Term">How long it may run: as a whole with <paramref name="BestEffort"/>, otherwise in each
/// slot.</param>
/// <param name="BestEffort">Null without best effort.</param>
public sealed record JobTimes(
    JobId Id,
    JobActivity Activity,
    Duration MaxWait,
    WallTime WaitsSince,
    Duration Waited,
    Duration Term,
    EnoughDatacenters? BestEffort,
    IReadOnlyList<SlotTimes> Slots)
{
    // After steps clean up, so they may wait this long even if their job has a shorter maxWait.
    internal static readonly Duration AfterWaitMin = Duration.FromMinutes(5);

    /// <summary>Whether it runs the <c>after</c> steps of another job.</summary>
    public bool IsAfter { get; init; }

    /// <summary>How long it may wait for cores.</summary>
    public Duration Patience => IsAfter ? Duration.Longer(MaxWait, AfterWaitMin) : MaxWait;

    /// <summary>Whether it was held after a restore. It then waits since it was resumed.</summary>
    public bool IsRestored { get; init; }

    /// <summary>Whether its slots are being stopped.</summary>
    public bool IsCancelling { get; init; }

    /// <summary>How long the load of a silent datacenter can still keep its <c>after</c> steps from
    /// starting; null if none does.</summary>
    public Duration? LoadLeft { get; init; }

    /// <summary>Whether enough datacenters have completed, and it only waits for results that are about to
    /// come.</summary>
    public bool IsCollecting { get; init; }

    /// <summary>Whether its timer also fires at an interval, as a safety net.</summary>
    public bool IsWatched { get; init; }
}

public enum JobActivity : byte
{
    /// <summary>Its slots wait for cores, run, or are being stopped.</summary>
    Load,

    /// <summary>Its <c>before</c> or <c>after</c> steps can start now.</summary>
    StepsDue,

    /// <summary>Those steps run, with a deadline of their own. Or it is held until an operator resumes
    /// it.</summary>
    Paused,
}

/// <summary>A job needs <paramref name="MinDcs"/> of its first <paramref name="Of"/> slots. Later slots have
/// parts that moved.</summary>
public readonly record struct EnoughDatacenters(int MinDcs, int Of);

/// <param name="Age">The time since its start, or since its outcome; null before its start.</param>
/// <param name="Ran">For how long it has surely run, by its outcome; null without one.</param>
public readonly record struct SlotTimes(int Epoch, Duration? Age, Duration? Ran);

/// <param name="WaitsForCores">Whether a workflow that is ready has no core.</param>
/// <param name="Works">Whether any workflow runs.</param>
/// <param name="HasEndedLoad">Whether its workflows only wait for their last responses.</param>
public readonly record struct SlotActivity(bool WaitsForCores, bool Works, bool HasEndedLoad = false);
