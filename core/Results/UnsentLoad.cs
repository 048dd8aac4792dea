using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>The load that a workflow did not make, besides its dropped requests.</summary>
/// <remarks>A workflow with <c>vus</c> plans no number of requests, so its load is counted as the time of its
/// users, in milliseconds: 10 users in a second are 10000.</remarks>
/// <param name="UserTime">What the job asks for. All but <paramref name="Runs"/> are parts of it.</param>
/// <param name="WithoutSession">Users whose setup had failed.</param>
/// <param name="WithoutRows">Users for whom a data file had no row left.</param>
/// <param name="WithoutConnection">Users that a limit of the worker kept from connecting.</param>
/// <param name="HeldBack">Users that did not start, because the guard held the ramp.</param>
/// <param name="Runs">Runs of a <c>rate</c> or of <c>iterations</c> that were left when it ended.</param>
/// <param name="AfterEnd">The time that was left when a load tool ended by itself.</param>
/// <param name="InSetup">Users in a setup that has not failed.</param>
/// <param name="Stalled">Users whom the target kept beyond their pace, or sent away. In data formats 14 and
/// 15, also those who waited longer than at first.</param>
[Encoded]
public sealed partial record UnsentLoad(
    [Field(1, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long UserTime = 0,
    [Field(2, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long WithoutSession = 0,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long WithoutRows = 0,
    [Field(4, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long WithoutConnection = 0,
    [Field(5, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long HeldBack = 0,
    [Field(6, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Runs = 0,
    [Field(7, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long AfterEnd = 0,
    [Field(8, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long InSetup = 0,
    [Field(9, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Stalled = 0)
{
    /// <summary>Exact, in any order; null if both are.</summary>
    public static UnsentLoad? Merge(UnsentLoad? a, UnsentLoad? b) => a is null || b is null
        ? a ?? b
        : new UnsentLoad(
            a.UserTime + b.UserTime,
            a.WithoutSession + b.WithoutSession,
            a.WithoutRows + b.WithoutRows,
            a.WithoutConnection + b.WithoutConnection,
            a.HeldBack + b.HeldBack,
            a.Runs + b.Runs,
            a.AfterEnd + b.AfterEnd,
            a.InSetup + b.InSetup,
            a.Stalled + b.Stalled);
}
