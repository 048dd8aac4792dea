using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>A job has passed only if the targets' log meets every threshold and has the planned
/// load.</summary>
internal sealed class Conclusion : ILoadChecker
{
    public const string Rule = "conclusion";

    private const decimal UsualTolerance = 0.05m;

    public string Name => Rule;

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        if (outcome.Report.Conclusion != JobConclusion.Passed) return null;
        if (outcome.Log.All(line => line.Arrivals.Count == 0)) return "the job passed without any answer";
        if (outcome.Spec.Thresholds.Count == 0) return null;
        var workflows = LoggedWorkflow.In(outcome);
        return CrossedThreshold(outcome, workflows) ?? MissingLoad(outcome, workflows);
    }

    private string? CrossedThreshold(LoadOutcome outcome, List<LoggedWorkflow> workflows)
    {
        foreach (var threshold in outcome.Spec.Thresholds)
        {
            if (LoggedMetrics.BestOf(threshold, workflows, outcome.IsLossless) is not { } value) continue;
            Judged++;
            if (!LoggedMetrics.Holds(threshold, value))
                return $"the job passed, but for {threshold.Described} the log has {value:0.###} at best";
        }

        return null;
    }

    private string? MissingLoad(LoadOutcome outcome, List<LoggedWorkflow> workflows)
    {
        // A request that found no server is an error, and no missing load.
        if (!outcome.IsLossless) return null;
        var tolerance = outcome.Spec.MaxMissingLoad / 1e6m ?? UsualTolerance;
        foreach (var workflow in workflows)
        {
            foreach (var (share, cause) in new LoggedGaps(outcome.Spec, workflow).All())
            {
                Judged++;
                if (share > tolerance)
                    return $"the job passed, but the log lacks at least {share:0.#%} of the load of workflow "
                        + $"'{workflow.Spec.Name}': {cause}";
            }
        }

        return null;
    }
}
