using System.Text.Json.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Each user sends what the job file says for the responses that it got, and the report has the
/// errors and checks that follow from them.</summary>
internal sealed class RequestsChecker : ILoadChecker
{
    public string Name => "requests";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var found = Interpretation.Of(outcome);
        Judged += found.Judged;
        return found.Disagreements.Where(one => !one.IsAboutValue).Select(one => one.Text)
            .Concat(Pace.Hurries(found)).Concat(Pace.Misses(found)).Concat(Misread(outcome, found.Job))
            .Concat(GeneratorTraffic.Of(outcome).SelectMany(one => ConnectionRules.Of(one, found.Job)))
            .Concat(found.Job.Workflows.Where(workflow => !found.Unjudged.Contains(workflow.Name))
                .SelectMany(workflow =>
                    Miscounts(outcome, found, workflow).Concat(WholeTimes.Of(outcome, found, workflow))))
            .FirstOrDefault();
    }

    // The other rules take the planned load from the job as the product has read it.
    private static IEnumerable<string> Misread(LoadOutcome outcome, JobScript job) =>
        from spec in outcome.Spec.Workflows
        let script = job.Workflows.Single(one => one.Name == spec.Name)
        let read = (spec.Vus ?? spec.Rate!.Value.Number, spec.Iterations, spec.Duration)
        let meant = (script.Peak, (long?)script.Json["iterations"], script.Length ?? spec.Duration)
        where read != meant
        select $"workflow '{spec.Name}' has the load {read}, but its file says {meant}";

    private static IEnumerable<string> Miscounts(
        LoadOutcome outcome, Interpretation found, WorkflowScript workflow)
    {
        var stats = workflow.IsOnce
            ? outcome.Report.Totals.Stats
            : outcome.Report.Workflows.Single(row => row.Workflow == workflow.Name).Stats;
        var role = !workflow.IsOnce ? StepRole.Setup
            : workflow.Name == "before" ? StepRole.Before : StepRole.After;
        var apart = stats.Apart.FirstOrDefault(one => one.Role == role);
        var isStopped = outcome.Generators.Any(life => life.Workflow == workflow.Name && life.IsStopped);
        foreach (var step in WorkflowScript.Flat([.. workflow.Setup, .. workflow.Steps]))
        {
            var name = WorkflowScript.NameOf(step);
            var isApart = workflow.IsOnce || workflow.SetupNames.Contains(name);
            var row = (isApart ? apart?.Steps : stats.Steps)?.FirstOrDefault(one => one.Name == name);
            var (requests, errors) = workflow.HasSteps
                ? (row?.Requests ?? 0, row?.Errors ?? 0)
                : (stats.Requests, stats.Errors);
            var tally = found.TallyOf(workflow, name);
            // The log lacks requests that reached no server. One that is cut off is no error.
            List<(string What, long Reported, Tally.Count Count, bool IsInLog)> counts =
            [
                ("requests without an error", requests - errors, tally.Successes, !isStopped),
                ("errors", errors, tally.Errors, outcome.IsLossless),
            ];
            if (row is { Held: not null } || tally.Held.Least > 0)
                counts.Add(("polls that held", row?.Held ?? 0, tally.Held, found.Unsteady.Count == 0));
            foreach (var (check, _) in step["check"] as JsonObject ?? [])
            {
                var counted = (isApart ? apart?.Checks : stats.Checks)?
                    .FirstOrDefault(one => one.Step == name && one.Name == check);
                var (passed, failed) = (counted?.Passed ?? 0, counted?.Failed ?? 0);
                counts.Add(($"passes of '{check}'", passed, tally.Of(check, true), true));
                counts.Add(($"failures of '{check}'", failed, tally.Of(check, false), outcome.IsLossless));
            }

            foreach (var (what, reported, count, isInLog) in counts)
                if (reported < count.Least || (isInLog && reported > count.Most + tally.Unjudged))
                    yield return $"workflow '{workflow.Name}', step '{name}': the report has {reported} "
                        + $"{what}, but the answers give {count.Least} to {count.Most + tally.Unjudged}";
        }
    }
}
