using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Results.Reports;

// Results before data format 14 do not count iterations. The steps tell what failed ones have skipped.
internal sealed partial class FailedIterations
{
    private IEnumerable<LoadGap> FindSkippedRequests()
    {
        if (steps is null) return [];

        var skipped = steps.SkippedAfterErrors().ToList();
        var all = steps.Requests + skipped.Aggregate(Int128.Zero, (sum, step) => sum + step.Requests);
        return
            from same in skipped.GroupBy(step => areErrorsAllowed && errors.HasLimit(step.Step.Name))
            let requests = same.Aggregate(Int128.Zero, (sum, step) => sum + step.Requests)
            let text = DescribeFailure(same.MaxBy(step => step.Requests).Step.Name)
            let share = LoadGap.Share(requests, all)
            select new LoadGap(share, MissingCause.FailedRuns, text) { IsJudged = same.Key };
    }
}

internal sealed partial class StepCounts
{
    /// <summary>For each step with errors, how many requests its failed runs would surely have gone on
    /// with.</summary>
    public IEnumerable<(StepSpec Step, Int128 Requests)> SkippedAfterErrors() =>
        from step in All.Index()
        let later = All.Skip(step.Index + 1).Where(one => Follows(one.Spec, step.Item.Spec))
            .Sum(one => (long)one.Spec.Repeat)
        where step.Item.Errors > 0 && later > 0
        select (step.Item.Spec, (Int128)step.Item.Errors * later);

    // A failure keeps no other step of its parallel group from being sent.
    private static bool IsBeside(StepSpec one, StepSpec other) =>
        one.Loops.Any(loop => loop.Parallel && other.Loops.Contains(loop));

    private static bool Follows(StepSpec later, StepSpec step) =>
        later is { IsOptional: false, Always: false } && !IsBeside(later, step)
        && (later.Branch is not { } branch || IsSame(branch, step.Branch));
}
