using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Work and free cores in a manager's heartbeat. A gate's estimate of a wait rests on them.
/// </summary>
/// <param name="PendingDurationSeconds">Sum of the durations of waiting work.</param>
/// <param name="PendingCoreSeconds">The same, with each duration times its cores.</param>
/// <param name="ActiveRemainingSeconds">Sum of the remaining durations of running work, each times its cores.
/// </param>
/// <param name="EstimatedCoresFreeAt">Before that time from the sending, a new job finds no more cores than
/// now; zero if it never does.</param>
/// <param name="EstimatedCoresFreeing">How many more it finds then; zero if the manager cannot tell.</param>
[Encoded]
public sealed partial record HeartbeatCapacity(
    [Field(1, Max = CapacityLimits.CoresMax)] int PendingWorkflowCount,
    [Field(2, Max = CapacityLimits.SecondsMax)] long PendingDurationSeconds,
    [Field(3, Max = CapacityLimits.SecondsMax)] long PendingCoreSeconds,
    [Field(4, Max = CapacityLimits.SecondsMax)] long ActiveRemainingSeconds,
    [Field(5, Max = CapacityLimits.WaitMsMax, InMilliseconds = true)] Duration EstimatedCoresFreeAt,
    [Field(6, Max = CapacityLimits.CoresMax)] int EstimatedCoresFreeing)
{
    public static readonly HeartbeatCapacity None = new(0, 0, 0, 0, Duration.Zero, 0);

    /// <summary>On which workers a new job finds cores, from <see cref="EstimatedCoresFreeAt"/> on. There are
    /// none if the queue is too long to play.</summary>
    [Field(8, CountMax = CapacityLimits.StepsMax)]
    public IReadOnlyList<FreeingStep> Steps { get; init; } = [];

    public bool IsIdle => PendingWorkflowCount == 0 && ActiveRemainingSeconds == 0;

    /// <summary>About when the last waiting work starts, if all cores share the work evenly.</summary>
    /// <remarks>Running work counts only until the next cores are free, because much of it may be on a few
    /// cores.</remarks>
    public Duration EstimateQueue(int cores)
    {
        if (cores == 0 || PendingWorkflowCount == 0) return EstimatedCoresFreeAt;
        var running = Duration.Shorter(Divide(ActiveRemainingSeconds, cores), EstimatedCoresFreeAt);
        var last = Divide(PendingDurationSeconds, PendingWorkflowCount);
        var all = Duration.Shorter(running + Divide(PendingCoreSeconds, cores), CapacityLimits.WaitMax);
        return Duration.Longer(all - last, EstimatedCoresFreeAt);
    }

    private static Duration Divide(long seconds, long by) =>
        Duration.FromMilliseconds((long)Int128.Min((Int128)seconds * 1000 / by, CapacityLimits.WaitMsMax));
}
