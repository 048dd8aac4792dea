using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The report that a job must have: each number, each threshold, the missing load and the
/// conclusion. It follows the manual's page on results, and calls no code of reports.</summary>
/// <param name="truth">The job's end, with the numbers that its attempts really had.</param>
internal sealed class ResultModel(JobStatus truth, Differences? found = null)
{
    private const double UsualTolerance = 0.05;

    // The report rounds each cause up to a millionth.
    private const double Rounding = 1e-4;

    private readonly List<CountedAttempt> _attempts = CountedAttempt.ListAll(truth);
    private readonly Differences _found = found ?? new();
    private Interval _unallowed;

    /// <summary>The share of a workflow that the target's own log lacks for sure, and that no threshold
    /// allows.</summary>
    public Func<string, double> LoggedLoss { get; init; } = _ => 0;

    private double Tolerance => truth.Spec.MaxMissingLoad / 1e6 ?? UsualTolerance;

    /// <param name="status">What the report was made from.</param>
    public Differences Compare(JobStatus status, ReportJson told)
    {
        new NumbersModel(truth, _attempts, _found).Compare(told);
        CompareConclusion(told);
        if (_unallowed.Least == 0) return _found;

        // Few jobs come close to their tolerance. So the same numbers meet the two that are closest.
        foreach (var share in (double[])[_unallowed.Least - Rounding, _unallowed.Most + (2 * Rounding)])
        {
            if (share is < 0 or >= 1) continue;
            var spec = truth.Spec with { MaxMissingLoad = (int)(share * 1e6) };
            new ResultModel(truth with { Spec = spec }, _found).CompareConclusion(
                ReportJson.Of(
                    status with { Spec = spec, MaxMissingLoad = spec.MaxMissingLoad, Verdict = null }));
        }

        return _found;
    }

    private void CompareConclusion(ReportJson told)
    {
        var isCrossed = CompareThresholds(told);
        var loads = _attempts.Where(one => one is { IsInPlan: true, Workflow.MakesLoad: true })
            .Where(_ => truth.State == JobState.Completed).GroupBy(one => one.Workflow.Name).ToList();
        foreach (var same in loads) CompareMissing(new WorkflowLoad(truth.Spec, [.. same]), told);
        _found.Subject = "the job";
        foreach (var stray in (told.MissingLoad ?? []).ExceptBy(
            loads.Select(one => one.Key), one => one.Workflow))
            _found.Add($"lacks load that it has not planned: {stray.Text}");

        var lacksLoad = truth.Spec.Thresholds.Count > 0
            && told.MissingLoad?.Any(one => !one.IsTolerated) == true;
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
        _found.Compare(
            "thresholds", told.Thresholds.Count, truth.Spec.Thresholds.Count + (hasNoSuccess ? 1 : 0));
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

    private void CompareMissing(WorkflowLoad load, ReportJson report)
    {
        var holding = truth.Spec.Thresholds.Where((_, index) => report.Thresholds[index].Passed).ToList();
        var model = new MissingModel(truth, load, holding.Contains);
        var told = report.MissingLoad?.FirstOrDefault(one => one.Workflow == load.Spec.Name);
        var losses = model.Losses.FindAll(loss => loss.Share.Most > 0);
        var causes =
            string.Join(", ", losses.Select(one => $"{one.Cause} {one.Share} ({one.Unallowed} unallowed)"));
        _found.Subject =
            $"workflow '{load.Spec.Name}' ({told?.Text}; shares of the plan by the model: {causes})";
        _found.Compare("missing load", told?.Share ?? 0, model.Sum(loss => loss.Share).Widen(Rounding));

        var unallowed = model.Sum(loss => loss.Unallowed);
        if (unallowed.Least > _unallowed.Least) _unallowed = unallowed;
        var isTolerated = told?.IsTolerated != false;
        if (isTolerated ? unallowed.Least > Tolerance + 1e-9 : unallowed.Most + Rounding <= Tolerance)
            _found.Add($"is{(isTolerated ? "" : " not")} tolerated with {unallowed} of {Tolerance}");
        if (report.Conclusion == JobConclusion.Passed && truth.Spec.Thresholds.Count > 0
            && Math.Min(1, LoggedLoss(load.Spec.Name)) is var logged && logged > Tolerance)
            _found.Add($"passes, and the target's log lacks at least {(Interval)logged} of its load");
        if (told is null || losses.Exists(loss => loss.Cause == MissingCause.NeverRan)) return;

        // The conclusion names the largest cause.
        Func<Loss, Interval> named = isTolerated ? loss => loss.Share : loss => loss.Unallowed;
        var own = losses.Where(loss => loss.Cause == told.Cause).Sum(loss => named(loss).Most);
        // A cause can have several parts, and the conclusion tells them apart.
        if (own + Rounding < losses.Select(loss => named(loss).Least / 2).DefaultIfEmpty().Max() || own == 0)
            _found.Add($"names the cause {told.Cause}");
    }
}
