using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>One page fails slowly for a while. Thresholds on the peak, on each step and on errors
/// have the values that the log has.</summary>
/// <param name="From">When the page begins to fail, since its load began.</param>
internal sealed record StageTrial(ulong Seed, LoadJob Job, string Page, Duration From) : ILoadCase
{
    private const int StageSeconds = 3;

    private static readonly Duration Length = Duration.FromSeconds(1);

    // Longer than the trouble, so the errors at the end of the peak all come after it.
    private static readonly Duration ErrorLatency = Duration.FromMilliseconds(1500);

    public static StageTrial Draw(ulong seed, Rng rng)
    {
        var steps = TrialSite.Pages.Select(page => new JsonObject
        {
            ["name"] = page,
            ["url"] = $"http://{LoadJob.Hosts[0]}/{page}",
            ["headers"] = new JsonObject { [LoadJob.StepHeader] = $"shop/{page}" },
        });
        var text = $$"""
            { "name": "stages", "datacenters": { "count": {{rng.Between(1, 2)}} },
              "thresholds": [
                { "condition": "errorRate <= 0.9", "stage": "peak" },
                { "condition": "requests > 0", "stage": "peak" },
                { "condition": "rate > 0", "stage": "peak" },
                { "condition": "errors >= 0", "stage": "peak", "step": "{{TrialSite.Item}}" },
                { "condition": "errors < 1000", "stage": "peak", "step": "*" },
                { "condition": "maxMs < 9000", "step": "*" }, "errors >= 0"],
              "workflows": [{ "name": "shop", "kind": "http", "workers": {{rng.Between(1, 2)}},
                "stages": [
                  { "duration": {{StageSeconds}}, "rate": 20, "name": "up" },
                  { "duration": {{StageSeconds}}, "rate": 20, "name": "peak" },
                  { "duration": {{StageSeconds}}, "rate": 19 }],
                "steps": {{new JsonArray([.. steps]).ToJsonString()}} }] }
            """;
        var job = new LoadJob(JobWriter.Text(JsonNode.Parse(text)!), new Dictionary<string, string>());
        var from = Duration.FromMilliseconds(rng.Pick([1500, 3300, 4800, 4800, 6300]));
        return new StageTrial(seed, job, rng.Pick(TrialSite.Pages), from);
    }

    public IEnumerable<string> Troubles() => [$"from {From} on, page {Page} fails for {Length}"];

    public void Run(LoadRunner runner)
    {
        var outcome = runner.Run(LoadPlan.Calm(Seed, Job), [], new FailingSite(Page, From));
        var lines = LoggedWorkflow.In(outcome)[0].Load;
        foreach (var verdict in outcome.Report.Thresholds.Where(verdict => !verdict.IsDefault))
            Compare(runner, verdict, lines);

        // The threshold allows the errors of the peak. The default one still holds for the other stages.
        var isAtPeak = lines.Where(line => line.HasFailed).All(line => IsInPeak(line, Duration.Zero));
        var expected = isAtPeak ? JobConclusion.Passed : JobConclusion.ThresholdCrossed;
        runner.Demand(
            RightAnswer.Rule, outcome.Report.Conclusion == expected,
            $"the job is {outcome.Report.Conclusion}, and should be {expected}");
    }

    /// <param name="margin">By which the peak counts as wider. A request begins a moment before its line.
    /// </param>
    private static bool IsInPeak(LoggedStep line, Duration margin) =>
        line.At + margin >= Duration.FromSeconds(StageSeconds)
        && line.At < Duration.FromSeconds(2 * StageSeconds) + margin;

    private static decimal Measure(Threshold threshold, IEnumerable<LoggedStep> all)
    {
        var lines = all.Where(line => (threshold.Step ?? line.Step!.Name) == line.Step!.Name).ToList();
        if (threshold.IsForEachStep)
            return lines.GroupBy(line => line.Step!.Name)
                .Max(step => Measure(threshold with { IsForEachStep = false }, step));

        return threshold.Text.Split(' ')[0] switch
        {
            "requests" => lines.Count,
            "rate" => (decimal)lines.Count / StageSeconds,
            "errors" => lines.Count(line => line.HasFailed),
            "errorRate" => (decimal)lines.Count(line => line.HasFailed) / lines.Count,
            _ => lines.Max(line => line.LatencyMin.Nanoseconds) / 1e6m,
        };
    }

    private void Compare(LoadRunner runner, ThresholdVerdict verdict, List<LoggedStep> lines)
    {
        var (threshold, edge) = (verdict.Threshold, Duration.FromMilliseconds(20));
        var bounds = ((Duration[])[Duration.Zero - edge, edge])
            .Select(margin =>
                Measure(threshold, lines.Where(line => threshold.Stage is null || IsInPeak(line, margin))))
            .ToList();
        var told = (decimal?)verdict.MeasuredMillionths / 1e6m;
        var slack = threshold.Metric == ThresholdMetric.MaxMs ? 20 : 0.000001m;
        runner.Demand(
            RightAnswer.Rule, told >= bounds.Min() - slack && told <= bounds.Max() + slack,
            $"the report has {told} for {threshold.Described}; the log has {bounds.Min()} to {bounds.Max()}");
        runner.Demand(
            RightAnswer.Rule, !threshold.IsForEachStep || told == 0 || verdict.WorstStep == Page,
            $"the worst step of {threshold.Described} is {Page}, not {verdict.WorstStep}");
    }

    private sealed class FailingSite(string page, Duration from) : ISite
    {
        public SiteResponse Respond(SiteRequest request, Instant now)
        {
            var time = now - WorldClock.Start;
            return request.Target == $"/{page}" && time >= from && time < from + Length
                ? TrialSite.Respond(500, ErrorLatency)
                : TrialSite.Respond(200, Duration.FromMilliseconds(7));
        }

        public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];
    }
}
