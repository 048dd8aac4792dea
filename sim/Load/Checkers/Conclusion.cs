using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>A job has passed only if the targets' log meets every threshold and has the planned
/// load. No threshold has a better number than the log allows, and no baseline makes a job pass.</summary>
internal sealed class Conclusion : ILoadChecker
{
    public const string Rule = "conclusion";

    private const decimal UsualTolerance = 0.05m;

    public string Name => Rule;

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var hasPassed = outcome.Report.Conclusion == JobConclusion.Passed;
        if (hasPassed && outcome.Log.All(line => line.Arrivals.Count == 0))
            return "the job passed without any answer";
        if (outcome.Report.Missing.FirstOrDefault(one => one.Cause == MissingCause.Unexplained) is { } gap)
            return $"no cause explains a gap: {gap.Text}";
        if (outcome.Spec.Thresholds.Count == 0 || outcome.Report.State != JobState.Completed) return null;
        var workflows = LoggedWorkflow.In(outcome);
        return FlatteredThreshold(outcome, workflows)
            ?? (hasPassed ? MissingLoad(outcome, workflows) : PassedByBaseline(outcome));
    }

    private static string? PassedByBaseline(LoadOutcome outcome)
    {
        var report = ReportJson.Of(outcome.Status);
        return new Baseline(report, tolerance: 0).Judge(report).Conclusion == JobConclusion.Passed
            ? $"the job is {report.Conclusion}, but it passes with itself as its baseline"
            : null;
    }

    private static IEnumerable<(decimal Share, string Cause)> PollsInVain(
        LoadOutcome outcome, WorkflowSpec workflow) =>
        from step in workflow.Scenario?.Steps ?? []
        where !step.IsSetup && step.Loops.Any(loop => loop.Until is not null)
        let found = Interpretation.Of(outcome)
        where found.Unsteady.Count == 0 && !found.Unjudged.Contains(workflow.Name)
        let tally = found.TallyOf(found.Job.Workflows.Single(one => one.Name == workflow.Name), step.Name)
        where tally.Successes.Least > 0
        select (tally.Held.Most == 0 ? 1m : 0m, $"the until of step '{step.Name}' never held");

    private string? FlatteredThreshold(LoadOutcome outcome, List<LoggedWorkflow> workflows)
    {
        foreach (var threshold in outcome.Spec.Thresholds)
        {
            if (LoggedMetrics.BestOf(threshold, workflows, outcome.IsLossless) is not { } best) continue;
            Judged++;
            if (outcome.Report.Conclusion == JobConclusion.Passed && !LoggedMetrics.Holds(threshold, best))
                return $"the job passed, but for {threshold.Described} the log has {best:0.###} at best";
            var told = outcome.Report.Thresholds.First(one => one.Threshold == threshold).MeasuredMillionths;
            if ((decimal?)told / 1e6m is { } value && LoggedMetrics.IsBetter(threshold, value, best))
                return $"the report has {value} for {threshold.Described}; the log has {best:0.###} at best";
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
            foreach (var (share, cause) in new LoggedGaps(outcome.Spec, workflow).All()
                .Concat(PollsInVain(outcome, workflow.Spec)))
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
