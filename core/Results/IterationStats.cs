using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results;

/// <summary>How the iterations of a load went. Each one that began is in exactly one of these counts.
/// </summary>
/// <param name="Failed">A step failed, a loop gave up, an <c>if</c> had no result, or a script threw.</param>
/// <param name="Unfinished">A tool gave up on them, after the target had gone silent. In data formats 14 and
/// 15, they were slower than the first iterations.</param>
/// <param name="CutOff">The load ended first.</param>
/// <param name="Empty">They had no step to send.</param>
[Encoded]
public sealed partial record IterationStats(
    [Field(1, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Completed = 0,
    [Field(2, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Failed = 0,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Unfinished = 0,
    [Field(4, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long CutOff = 0,
    [Field(5, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Empty = 0,
    [Field(6, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Running = 0)
{
    /// <summary>Only in data formats 14 and 15: unfinished ones that completed after the duration.</summary>
    [Field(7, Max = JobLimits.CountMax, IsClipped = true)]
    public long Overdue { get; init; }

    /// <summary>The scenarios of k6, or the tasks of Locust.</summary>
    [Field(8, CountMax = ScenarioCount.CountMax)]
    public IReadOnlyList<ScenarioCount> Scenarios { get; init; } = [];

    /// <summary>The failed ones without a failed request: the server broke a WebSocket that they held.
    /// </summary>
    [Field(9, Max = JobLimits.CountMax, IsClipped = true)]
    public long Disconnected { get; init; }

    /// <summary>One for each time with a constant rate, the last one first.</summary>
    [Field(10, CountMax = JobLimits.StagesMax)]
    public IReadOnlyList<Backlog> Backlogs { get; init; } = [];

    public long Begun => Completed + Failed + Unfinished + CutOff + Empty + Running;

    /// <summary>Exact, in any order. Null if a part has requests and does not count iterations, because the
    /// sum would look like that of the whole load.</summary>
    internal static IterationStats? Merge(AttemptStats one, AttemptStats other) => (one, other) switch
    {
        ({ Iterations: { } a }, { Iterations: { } b }) => new IterationStats(
            a.Completed + b.Completed, a.Failed + b.Failed, a.Unfinished + b.Unfinished, a.CutOff + b.CutOff,
            a.Empty + b.Empty, a.Running + b.Running)
        {
            Overdue = a.Overdue + b.Overdue,
            Disconnected = a.Disconnected + b.Disconnected,
            Backlogs = Backlog.Merge(a.Backlogs, b.Backlogs),
            Scenarios = ScenarioCount.Merge(a.Scenarios, b.Scenarios),
        },
        ({ Iterations: null, Requests: > 0 }, _) or (_, { Iterations: null, Requests: > 0 }) => null,
        _ => one.Iterations ?? other.Iterations,
    };
}

/// <summary>The iterations of one part of a script.</summary>
/// <param name="Ended">Completed or failed.</param>
[Encoded]
public sealed partial record ScenarioCount(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Ended,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Failed)
{
    public const int CountMax = 64;

    internal static IReadOnlyList<ScenarioCount> Merge(
        IReadOnlyList<ScenarioCount> a, IReadOnlyList<ScenarioCount> b) => NamedSums.Of(
        a, b, one => one.Name, (sum, one) => new(sum.Name, sum.Ended + one.Ended, sum.Failed + one.Failed),
        CountMax, one => one with { Name = NamedSums.Other });
}
