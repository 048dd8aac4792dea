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

    /// <summary>Only for an older gate.</summary>
    [Field(7, CountMax = CapacityLimits.StepsMax)]
    public IReadOnlyList<PooledStep> PooledSteps { get; init; } = [];

    /// <summary>On which workers a new job finds cores, from <see cref="EstimatedCoresFreeAt"/> on. There are
    /// none if the queue is too long to play, and none before protocol 4.20.</summary>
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

    /// <summary>The same for a gate that adds up the cores of all workers.</summary>
    /// <param name="free">Cores that any new job can have now.</param>
    public HeartbeatCapacity ForOlderGate(int free, int total)
    {
        var end = Duration.Longer(EstimateQueue(total), Duration.FromMilliseconds(1));
        var sums = Steps.Count == 0
            ? [(end, total)]
            : Steps.Select(step => (EstimatedCoresFreeAt + step.Offset, step.Free.Total));
        var (steps, told) = (new List<PooledStep>(), 0L);
        foreach (var (offset, sum) in sums.Prepend((Duration.Zero, free)))
        {
            var at = Duration.FromMilliseconds(Duration.Shorter(offset, CapacityLimits.WaitMax).Milliseconds);
            if (sum <= told || (steps.Count > 0 && at <= steps[^1].Offset)) continue;
            steps.Add(new PooledStep(at, (int)(sum - told)));
            told = sum;
        }

        return this with { PooledSteps = steps, Steps = [] };
    }

    private static Duration Divide(long seconds, long by) =>
        Duration.FromMilliseconds((long)Int128.Min((Int128)seconds * 1000 / by, CapacityLimits.WaitMsMax));
}
