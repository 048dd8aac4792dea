using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The load that is missing because iterations have failed.</summary>
/// <param name="holds">Whether a threshold holds for the whole job.</param>
internal sealed class FailedModel(WorkflowLoad load, Func<Threshold, bool> holds)
{
    private const int FailuresMin = 5;

    private readonly long _failed = load.SumIterations(all => all.Failed);
    private readonly long _errors = load.Stats.Sum(one => one.Errors);

    public Loss FindLoss()
    {
        var begun = load.SumIterations(all => all.Begun - all.Empty);
        var most = Interval.Share(_failed, begun);
        if (load.Spec.Tool is not null) return FindLossOfScript(most);
        if (_failed == 0) return new Loss(MissingCause.FailedRuns, 0);

        var broken = load.SumIterations(all => all.Disconnected);
        var share = Interval.Share(Math.Min(_failed, _errors + broken), begun);
        var ofSteps = load.Spec.Scenario is null
            ? FindUnallowed(null) * _errors
            : load.Steps.Aggregate(
                default(Interval),
                (sum, step) => sum + (FindUnallowed(step) * load.SumStep(step, one => one.Errors)));
        var unallowed = (ofSteps + broken) * (share / Math.Max(1, _errors + broken));
        return new Loss(MissingCause.FailedRuns, share) { Unallowed = unallowed * FindUnallowedIterations() };
    }

    private static bool CountsFailures(Threshold one) =>
        (one.Metric == ThresholdMetric.ErrorRate && ThresholdModel.WantsLess(one))
        || (one is { Metric: ThresholdMetric.CheckRate, Check: null } && !ThresholdModel.WantsLess(one));

    /// <summary>A script goes on after a request that has failed, so that request is missing too.</summary>
    private Loss FindLossOfScript(double ofIterations)
    {
        var ofParts = load.Stats.SelectMany(one => one.Iterations?.Scenarios ?? []).GroupBy(one => one.Name)
            .Select(same => Interval.Share(same.Sum(one => one.Failed), same.Sum(one => one.Ended)));
        var least = ofParts.Append(ofIterations).Max();
        var most = Math.Max(least, Interval.Share(_errors, load.Stats.Sum(one => one.Requests)));
        var limits = load.Thresholds.Where(one => holds(one) || load.HoldsAlone(one) != false)
            .Where(one => CountsFailures(one) || one.Metric == ThresholdMetric.IterationErrorRate).ToList();
        if (limits.Count == 0) return new Loss(MissingCause.FailedRuns, most);

        var allowsAll = limits.Exists(one => one is { Metric: ThresholdMetric.ErrorRate, Step: null }
            && load.HoldsAlone(one) == true && FindNeverCompletes() == false);
        var share = new Interval(least, allowsAll ? least : most);
        return new Loss(MissingCause.FailedRuns, share) { Unallowed = share * Interval.Open };
    }

    private Interval FindUnallowedIterations()
    {
        var allows = load.Thresholds.Where(one => one.Metric == ThresholdMetric.IterationErrorRate)
            .Where(ThresholdModel.WantsLess).ToList();
        if (allows.Exists(one => load.HoldsAlone(one) == true)) return 0;
        // The one request of a plain workflow is its last step.
        return allows.Exists(
            one => load.HoldsAlone(one) is null || (load.Spec.Scenario is null && holds(one)))
            ? Interval.Open
            : 1;
    }

    /// <summary>The share of a step's failures that no threshold allows.</summary>
    /// <param name="step">Null for a plain request.</param>
    private Interval FindUnallowed(StepSpec? step)
    {
        var neverCompletes = FindNeverCompletes();
        var limits =
            load.Thresholds.Where(one => CountsFailures(one) && (one.Step ?? step?.Name) == step?.Name)
            .Where(one => one.Metric == ThresholdMetric.ErrorRate || step?.Checks.Count > 0)
            .Where(one => neverCompletes != true || (one.Workflow ?? one.Step) is not null).ToList();
        var isLast = step is null || (step == load.Steps.Last() && load.Steps.All(IsSingle));
        var isSure = neverCompletes is not null && (isLast || load.Steps.All(one => one.Poll is null));
        var allows = limits.Exists(one => one.Metric == ThresholdMetric.ErrorRate
            && (load.HoldsAlone(one) == true || (isLast && holds(one))));
        if (isSure && allows) return 0;

        // A threshold on checks allows only the errors that fail one.
        var checks = load.Stats.SelectMany(one => one.Checks).Where(one => one.Step == step?.Name);
        var seen = step is null || limits.Exists(one => one.Metric == ThresholdMetric.ErrorRate)
            ? 1
            : Interval.Share(checks.Sum(one => one.Failed), load.SumStep(step, one => one.Errors));

        // A threshold that holds only thanks to other workflows allows no failure that costs a request.
        var costsRequest = step is not null && (!load.Steps.All(IsSingle)
            || load.Steps.SkipWhile(one => one != step).Skip(1)
                .Any(one => one is { Always: false, Branch: null }));
        return limits.Exists(one => load.HoldsAlone(one) != false || (holds(one) && !costsRequest))
            ? new Interval(1 - Math.Min(1, seen), 1)
            : 1;

        static bool IsSingle(StepSpec one) => one is { Repeat: 1, Loops: [] };
    }

    /// <summary>Null if sessions may have outlasted the load.</summary>
    private bool? FindNeverCompletes()
    {
        if (_errors >= FailuresMin && _errors == load.Stats.Sum(one => one.Requests)) return true;
        if (_failed < FailuresMin || load.SumIterations(all => all.Completed) > 0) return false;
        var cutOff = load.SumIterations(all => all.CutOff);
        return cutOff == 0 ? true : _failed <= cutOff ? false : null;
    }
}
