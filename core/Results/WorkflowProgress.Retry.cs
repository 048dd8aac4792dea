using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

public sealed partial record WorkflowProgress
{
    /// <summary>Where in its load the running or awaited attempt begins; zero if it starts again. Null until
    /// an attempt has failed or was handed over.</summary>
    [Field(20, Max = JobLimits.NanosecondsMax)]
    public Duration? RetriedFrom { get; init; }

    /// <summary>For how long it may have made load that its numbers lack; only if its part may move.
    /// </summary>
    [Field(21, Max = JobLimits.NanosecondsMax, IsClipped = true)]
    public Duration Unknown { get; init; }

    /// <summary>Whether it has ended because it was lost, in a part that may move.</summary>
    [Field(22)]
    public bool IsLost { get; init; }

    /// <summary>Whether its last attempt has completed.</summary>
    [Field(23)]
    public bool HasCompleted { get; init; }

    /// <summary>Its attempts, the newest last. Empty during a first attempt that is not lost.</summary>
    [Field(24, CountMax = EarlierAttempt.CountMax + 1)]
    public IReadOnlyList<AttemptSpan> Spans { get; init; } = [];
}

/// <summary>Where and when one attempt made load. A sum of attempts does not tell that.</summary>
/// <param name="Began">By the clock of its worker; null until it has reported numbers.</param>
/// <param name="Running">The iterations that were under way at its last report.</param>
[Encoded]
public sealed partial record AttemptSpan(
    [Field(1, Max = JobLimits.NameLengthMax)] string Worker,
    [Field(2, Max = JobLimits.WallTimeMax)] WallTime? Began,
    [Field(3, Presence.Optional, Max = JobLimits.NanosecondsMax, IsClipped = true)] Duration Ran,
    [Field(4, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Running)
{
    /// <summary>Whether its worker was lost. A handover is no loss.</summary>
    [Field(5)]
    public bool IsLost { get; init; }

    [Field(6)]
    public bool IsHandedOver { get; init; }

    /// <summary>The time of its last numbers.</summary>
    internal WallTime? Reached => Began + Ran;

    /// <summary>One for each attempt of a workflow, the newest last.</summary>
    /// <param name="end">How the newest one ended; null while it runs.</param>
    /// <param name="running">Its numbers while it runs.</param>
    public static IReadOnlyList<AttemptSpan> List(
        IEnumerable<EarlierAttempt> earlier, string worker, AttemptOutcome? end, AttemptStats running) =>
    [
        .. earlier.Select(one => Of(one.Worker, one.Stats).Ended(one.State, one.IsHandedOver)),
        end is null ? Of(worker, running) : Of(worker, end.Stats).Ended(end.State, end.IsHandedOver),
    ];

    internal static AttemptSpan Of(string worker, AttemptStats stats) =>
        new(worker, stats.Began, stats.Ran, stats.Iterations?.Running ?? 0);

    private AttemptSpan Ended(AttemptState state, bool isHandedOver) =>
        this with { IsLost = state == AttemptState.Lost && !isHandedOver, IsHandedOver = isHandedOver };
}
