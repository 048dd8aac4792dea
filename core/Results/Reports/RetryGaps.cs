using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Measures how long the load paused between the attempts of a workflow.</summary>
/// <remarks>The manager's <see cref="EarlierAttempt.Gap"/> lacks the time that a worker waits for files or
/// for a gate. So the workers' clocks count, unless they tell nothing or something impossible.</remarks>
public static class RetryGaps
{
    /// <summary>One gap for each earlier attempt.</summary>
    public static IReadOnlyList<Duration> Measure(JobStatus job, WorkflowResult result) =>
        [.. result.Earlier.Select((earlier, index) => MeasureAtWorkers(job, result, index) ?? earlier.Gap)];

    private static Duration? MeasureAtWorkers(JobStatus job, WorkflowResult result, int index)
    {
        var earlier = result.Earlier[index];
        if (earlier.Next?.Place is not { } place) return null;
        var from = result.Earlier.ElementAtOrDefault(index - 1)?.Next?.Place ?? Duration.Zero;
        var next = result.Earlier.ElementAtOrDefault(index + 1)?.Stats ?? result.Outcome.Stats;
        var pause = next.Began - earlier.Stats.Began - earlier.Stats.Ran;
        var isPossible = pause >= Duration.Zero && pause <= job.Ended - job.Submitted - result.Stats.Ran;
        // A workload that hangs after its duration makes no load.
        var hung = Duration.Longer(earlier.Stats.Ran - (place - from), Duration.Zero);
        return isPossible ? pause + hung : null;
    }
}
