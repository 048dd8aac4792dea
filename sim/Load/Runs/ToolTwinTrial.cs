using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Answers;
using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Twins;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A <see cref="TwinTrial"/> for the model of a load tool.</summary>
internal sealed record ToolTwinTrial(ulong Seed, LoadJob Job, ToolTrouble Trouble) : ILoadCase
{
    // In pages. The second visit outlasts the load and its graceful stop.
    private static readonly int[] LongVisits = [6, 100];

    public static ToolTwinTrial Draw(ulong seed, Rng rng)
    {
        var harm = rng.Pick(Enum.GetValues<ToolHarm>());
        var (isK6, seconds) = (harm != ToolHarm.LosesUsers && rng.Chance(1, 2), rng.Between(20, 60));
        var script = isK6 ? "test.js" : "test.py";
        var workflow = new JsonObject
        {
            ["name"] = "script",
            ["kind"] = isK6 ? "k6" : "locust",
            ["vus"] = rng.Between(4, 30),
            ["duration"] = $"{seconds}s",
            ["tool"] = new JsonObject { ["script"] = script },
        };
        if (rng.Chance(1, 3)) workflow["ramp"] = $"{rng.Between(1, seconds / 3)}s";
        var job = new JsonObject
        {
            ["name"] = "twin",
            ["thresholds"] = new JsonArray("p50Ms < 1000", DrawThresholdOnErrors(harm, rng)),
            ["workflows"] = new JsonArray(workflow),
        };
        // Against a target that is slow from the start, only a threshold can say what is too slow.
        var from = Duration.FromSeconds(
            harm == ToolHarm.AnswersAfterEnd ? seconds / 2 : rng.Pick([0, seconds / 10, seconds / 2]));
        // Until an iteration has ended, k6 cannot tell a hang from a sleep.
        if (isK6 && harm == ToolHarm.Hangs) from += Duration.FromSeconds(1);
        var hitsAll = harm is ToolHarm.Pauses or ToolHarm.Fails or ToolHarm.Dies;
        var percent = hitsAll ? 100 : rng.Pick([5, 20, 50, 100]);
        // Only the job can say that a wait which ends with an answer is too long.
        if (rng.Chance(1, 5) && harm is not (ToolHarm.Pauses or ToolHarm.AnswersAfterEnd))
            job.Remove("thresholds");
        return new ToolTwinTrial(
            seed, new LoadJob(JobWriter.Text(job), new Dictionary<string, string> { [script] = "a script" }),
            new ToolTrouble(harm, percent, from));
    }

    public IEnumerable<string> Troubles() => [$"second run: {Trouble}"];

    public void Run(LoadRunner runner)
    {
        var (healthy, worse, share) = RunTwins(runner);
        foreach (var run in healthy)
            runner.Demand(
                LoadCheckers.Twins, run.Conclusion == JobConclusion.Passed,
                $"a healthy run is {run.Conclusion}: {string.Join("; ", run.Missing)}");
        runner.Demand(
            LoadCheckers.Twins, share > 1 - TwinTrial.LossMax || worse.Conclusion != JobConclusion.Passed,
            $"the job passed with {share:0%} of the healthy run's work");
    }

    /// <returns>Also the share of the healthy run's work that the worse one has done.</returns>
    public (List<JobReport> Healthy, JobReport Worse, decimal Share) RunTwins(LoadRunner runner)
    {
        var (healthy, all) = RunWith(null, runner);
        List<JobReport> visits = [.. LongVisits.Select(pages => RunWith(null, runner, pages).Report)];
        var (worse, less) = RunWith(Trouble, runner);
        return ([healthy, .. visits], worse, less / all);
    }

    // Only errorRate without a step sees the failures of the second step.
    private static JsonNode DrawThresholdOnErrors(ToolHarm harm, Rng rng) => rng.Below(4) switch
    {
        _ when harm == ToolHarm.Dies => "errorRate < 0.5",
        0 => "errorRate < 0.02",
        1 => "requests > 0",
        2 => "checkRate > 0.9",
        _ => new JsonObject { ["condition"] = "errorRate < 0.1", ["step"] = "first" },
    };

    private (JobReport Report, decimal Work) RunWith(ToolTrouble? trouble, LoadRunner runner, int pages = 0)
    {
        var spec = JobRun.Read(Job);
        var model = new ToolModel(spec.Workflows[0], Seed, trouble, runner.Trace)
        {
            Pages = pages,
            Timeout = Trouble.Harm == ToolHarm.Dies ? 1500 : 5000,
            IsFlaky = trouble is not null,
        };
        var outcome = model.Run();
        runner.Trace?.Write($"the tool ends: {outcome.Stats.Iterations}; {outcome.Stats.Unsent}\n");
        var (job, slot) = outcome.State == AttemptState.Completed
            ? (JobState.Completed, SlotState.Completed)
            : (JobState.Failed, SlotState.Failed);
        var result = new SlotOutcome(slot, "", [new WorkflowResult(0, 1, "worker", outcome)]);
        var status = new JobStatus(
            new JobId(0, 1), spec, job, "", 1, default, null,
            [new(0, "dc", SlotPhase.Reported, "", result, [])])
        {
            MaxMissingLoad = JobDefaults.MaxMissingLoadMillionths,
        };
        var report = JobReport.Of(status);
        var wrong = new ResultModel(status).Compare(ReportJson.Of(status, report)).First;
        runner.Demand(RightAnswer.Rule, wrong is null, $"{wrong}");
        return (report, model.Work);
    }
}
