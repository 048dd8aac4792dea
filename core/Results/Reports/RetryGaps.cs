using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Measures how long the load paused between the attempts of a workflow.</summary>
/// <remarks>The manager's <see cref="EarlierAttempt.Gap"/> lacks the time that a worker waits for files or
/// for a gate. So the workers' clocks count, unless they tell nothing or something impossible.</remarks>
public static class RetryGaps
{
    /// <summary>One gap for each earlier attempt.</summary>
    public static IReadOnlyList<Duration> Measure(JobStatus job, WorkflowSpec workflow, WorkflowResult result)
    {
        if (result.Earlier.Count == 0) return [];
        // Merged attempts have lost their times, and a mix of both measures would count a wait twice.
        var measured = MeasureAtWorkers(job, workflow, result).ToList();
        var isWhole = measured.Count == result.Earlier.Count && measured.Count == result.Attempts - 1;
        return isWhole ? measured : [.. result.Earlier.Select(one => one.Gap)];
    }

    private static IEnumerable<Duration> MeasureAtWorkers(
        JobStatus job, WorkflowSpec workflow, WorkflowResult result)
    {
        // The numbers begin after the warm-up.
        var from = workflow.WarmUp ?? Duration.Zero;
        foreach (var (index, earlier) in result.Earlier.Index())
        {
            var next = result.Earlier.ElementAtOrDefault(index + 1)?.Stats ?? result.Outcome.Stats;
            if (next.Began - earlier.Stats.Began - earlier.Stats.Ran is not { } pause) yield break;
            var isPossible = pause >= Duration.Zero && pause <= job.Ended - job.Submitted - result.Stats.Ran;
            if (!isPossible || earlier.Next?.Place is not { } place || place < from) yield break;
            // A workload that hangs after its duration makes no load.
            yield return pause + Duration.Longer(earlier.Stats.Ran - (place - from), Duration.Zero);
            from = place;
        }
    }
}
