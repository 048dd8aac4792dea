using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Answers;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>A job has the report that <see cref="ResultModel"/> computes. No threshold has a better number
/// than the targets' log allows, and no baseline makes a job pass.</summary>
internal sealed class RightAnswer : ILoadChecker
{
    public const string Rule = "right-answer";

    public string Name => Rule;

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var report = ReportJson.Of(outcome.Status, outcome.Report);
        if (report.Conclusion == JobConclusion.Passed && outcome.Log.All(line => line.Arrivals.Count == 0))
            return "the job passed without any answer";
        var isJudged = report.State == JobState.Completed;
        var workflows = isJudged ? LoggedWorkflow.In(outcome) : [];
        var model = new ResultModel(outcome.Status)
        {
            LoggedLoss = name => SumLoggedLoss(outcome, workflows.Single(one => one.Spec.Name == name)),
        };
        var found = model.Compare(report);
        Judged += found.Count;
        return found.First
            ?? (isJudged ? FlatteredThreshold(outcome, workflows) ?? PassedByBaseline(report) : null);
    }

    private static string? PassedByBaseline(ReportJson report) =>
        report.Conclusion != JobConclusion.Passed
        && new Baseline(report, tolerance: 0).Judge(report).Conclusion == JobConclusion.Passed
            ? $"the job is {report.Conclusion}, but it passes with itself as its baseline"
            : null;

    // A request that found no server is an error, and no missing load.
    private static double SumLoggedLoss(LoadOutcome outcome, LoggedWorkflow workflow) => !outcome.IsLossless
        ? 0
        : (double)new LoggedGaps(outcome.Spec, workflow).All().Concat(PollsInVain(outcome, workflow.Spec))
            .Sum(share => Math.Max(0, share));

    private static IEnumerable<decimal> PollsInVain(LoadOutcome outcome, WorkflowSpec workflow) =>
        from step in workflow.Scenario?.Steps ?? []
        where !step.IsSetup && step.Loops.Any(loop => loop.Until is not null)
        let found = Interpretation.Of(outcome)
        where found.Unsteady.Count == 0 && !found.Unjudged.Contains(workflow.Name)
        let tally = found.TallyOf(found.Job.Workflows.Single(one => one.Name == workflow.Name), step.Name)
        where tally.Successes.Least > 0
        select tally.Held.Most == 0 ? 1m : 0m;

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
}
