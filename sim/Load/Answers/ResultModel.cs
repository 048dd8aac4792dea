using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The report that a job must have: each number, each of its own thresholds, and the
/// conclusion. It follows the manual's page on results, and calls no code of reports.</summary>
/// <remarks>The targets' logs judge the default thresholds and the missing load.</remarks>
/// <param name="truth">The job's end, with the numbers that its attempts really had.</param>
internal sealed class ResultModel(JobStatus truth, Differences? found = null)
{
    private const double UsualTolerance = 0.05;

    private readonly List<CountedAttempt> _attempts = CountedAttempt.ListAll(truth);
    private readonly Differences _found = found ?? new();

    /// <summary>The share of a workflow that the target's own log lacks for sure, and that no threshold
    /// allows.</summary>
    public Func<string, double> LoggedLoss { get; init; } = _ => 0;

    private double Tolerance => truth.Spec.MaxMissingLoad / 1e6 ?? UsualTolerance;

    public Differences Compare(ReportJson told)
    {
        new NumbersModel(truth, _attempts, _found).Compare(told);
        CompareConclusion(told);
        return _found;
    }

    private void CompareConclusion(ReportJson told)
    {
        var isCrossed = CompareThresholds(told);
        var loads = _attempts.Where(one => one is { IsInPlan: true, Workflow.MakesLoad: true })
            .Where(_ => truth.State == JobState.Completed).GroupBy(one => one.Workflow.Name).ToList();
        foreach (var same in loads) CompareMissing(same.Key, told);
        _found.Subject = "the job";
        foreach (var stray in (told.MissingLoad ?? []).ExceptBy(
            loads.Select(one => one.Key), one => one.Workflow))
            _found.Add($"lacks load that it has not planned: {stray.Text}");

        var lacksLoad = told.MissingLoad?.Any(one => !one.IsTolerated) == true;
        _found.CompareExactly("the state", told.State, truth.State);
        _found.CompareExactly("the conclusion", told.Conclusion, truth.State switch
        {
            JobState.Completed when isCrossed => JobConclusion.ThresholdCrossed,
            JobState.Completed => lacksLoad ? JobConclusion.Inconclusive : JobConclusion.Passed,
            JobState.Cancelled => truth.IsAborted ? JobConclusion.ThresholdCrossed : JobConclusion.Cancelled,
            _ => JobConclusion.Failed,
        });
    }

    /// <summary>Returns whether one is crossed.</summary>
    private bool CompareThresholds(ReportJson told)
    {
        foreach (var (threshold, verdict) in truth.Spec.Thresholds.Zip(told.Thresholds))
        {
            _found.Subject = $"threshold {threshold.Described}";
            var model = new ThresholdModel(truth.Spec, threshold, _attempts, truth.After?.Stats);
            if (verdict.IsUnknown && !told.Coverage.IsPartlyUnknown) _found.Add("is unknown for no reason");
            if (!verdict.IsUnknown && threshold.OwnMetric is null)
                _found.Compare("the value", verdict.Value, model.Value);
            var holds = model.Holds ?? (verdict.Value is { } value ? Decide(model, (double)value) : false);
            _found.CompareExactly("passed", verdict.Passed, holds ?? verdict.Passed);
        }

        _found.Subject = "the job";
        var makesLoad = truth.State == JobState.Completed && truth.Spec.Workflows.Any(one => one.MakesLoad);
        var hasNoSuccess = makesLoad
            && _attempts.TrueForAll(one => one.Stats is { Succeeded.Count: 0, WorksWithoutRequests: false });
        var own = told.Thresholds.Count(verdict => !verdict.IsDefault);
        _found.Compare("thresholds", own, truth.Spec.Thresholds.Count);
        var saysNoSuccess = told.Thresholds.Any(verdict => verdict.Text == "at least one request succeeds");
        _found.CompareExactly("that no request succeeded", saysNoSuccess, hasNoSuccess);
        var isCrossed = hasNoSuccess || told.Thresholds.Any(verdict => !verdict.Passed);
        if (truth.IsAborted && !isCrossed && !told.Coverage.IsPartlyUnknown)
            _found.Add("was aborted, and has crossed no threshold");
        _found.CompareExactly("thresholds passed", told.ThresholdsPassed, !isCrossed);
        return isCrossed;

        // The report rounds a value down.
        static bool? Decide(ThresholdModel model, double value) =>
            model.IsWithinLimit(value) == model.IsWithinLimit(value + 1e-6)
                ? model.IsWithinLimit(value)
                : null;
    }

    private void CompareMissing(string workflow, ReportJson report)
    {
        _found.Subject = $"workflow '{workflow}'";
        var logged = Math.Min(1, LoggedLoss(workflow));
        if (report.Conclusion == JobConclusion.Passed && logged > Tolerance)
            _found.Add($"passes, and the target's log lacks at least {(Interval)logged} of its load");
    }
}
