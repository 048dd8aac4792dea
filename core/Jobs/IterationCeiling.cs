using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>How many numbers of iterations an attempt can have used, although nobody heard of them.</summary>
/// <remarks>Counters, unique rows and the UUIDs of a seed follow from the number of an iteration. A retry
/// begins above the ceiling, so it repeats none of them.</remarks>
public static class IterationCeiling
{
    /// <summary>The most numbers that an attempt has used after some time of load.</summary>
    /// <param name="known">It had used at most <c>Runs</c> numbers after the time <c>At</c>.</param>
    public static long After(
        WorkflowSpec workflow, Duration time, (Duration At, long Runs) known = default) =>
        Math.Min(InTime(workflow, time, known), workflow.OwnOf(workflow.Iterations ?? long.MaxValue));

    /// <summary>Whether a rate or a think time limits its iterations. Otherwise the ceiling is higher than
    /// the rows of any file.</summary>
    public static bool IsPaced(WorkflowSpec workflow) =>
        workflow.Rate is not null || ShortestRunOf(workflow).Milliseconds > 0;

    private static long InTime(WorkflowSpec workflow, Duration time, (Duration At, long Runs) known)
    {
        time = Duration.Shorter(time, workflow.Duration);
        if (workflow.Rate is { } rate)
            return Math.Max(known.Runs, workflow.OwnOf(workflow.DueBefore(time, rate)));
        var unheard = Duration.Longer(time - known.At, Duration.Zero).Milliseconds + 1000;
        // No worker begins more runs in a second than the highest rate that a job can ask for.
        var most = unheard * (JobLimits.RateMax / 1000);
        if (ShortestRunOf(workflow).Milliseconds is not (> 0 and var run)) return known.Runs + most;
        // Twice, because the generator's threads share the numbers evenly, and the users may not divide so.
        return known.Runs + Math.Min(most, 2 * workflow.OwnOf(workflow.Vus!.Value) * ((unheard / run) + 1));
    }

    // An iteration that fails still waits for the think times of the steps that it missed.
    private static Duration ShortestRunOf(WorkflowSpec workflow) =>
        Duration.Longer(workflow.Pace ?? Duration.Zero, ThinkingOf(workflow));

    private static Duration ThinkingOf(WorkflowSpec workflow) => (workflow.Scenario?.Steps ?? [])
        .Where(step => step is { IsOptional: false, Branch: null, IsSetup: false })
        .Aggregate(Duration.Zero, (sum, step) => sum + (step.Think?.From ?? Duration.Zero));
}
