using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>How long the iterations of a workflow need until each of its steps has the whole load.</summary>
internal static class IterationLength
{
    /// <summary>Zero for a workflow without steps.</summary>
    /// <param name="latencyOf">Of one request of a step.</param>
    public static Duration Of(WorkflowSpec workflow, Func<StepSpec, Duration> latencyOf)
    {
        if (workflow.Scenario?.Steps is not { } steps) return Duration.Zero;
        // A rate begins the next iteration whatever the last request of an iteration takes. A user has to
        // wait for it.
        var last = workflow.Rate is not null && steps[^1].Branch is null ? steps[^1] : null;
        var lists = steps.GroupBy(
            step => step.Branch is { } branch ? (branch.Choice, branch.List) : (Choice: -1, List: 0),
            step => ThinkTime.Repeated(Each(step), Times(step) - (ReferenceEquals(step, last) ? 1 : 0)),
            (list, lengths) => (list.Choice, Length: Sum(lengths)));
        return Sum(lists.GroupBy(list => list.Choice, list => list.Length).Select(choice => choice.Max()));

        Duration Each(StepSpec step) => latencyOf(step) + (step.Think?.To ?? Duration.Zero);
    }

    // Nobody knows how often an 'if' holds, and parallel rounds overlap.
    private static int Times(StepSpec step) => step.Conditions.Any() || step.IsParallel ? 1 : step.Times;

    private static Duration Sum(IEnumerable<Duration> lengths) => lengths.Aggregate(
        Duration.Zero, (sum, one) => Duration.Shorter(sum + one, new Duration(JobLimits.NanosecondsMax)));
}
