using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Load;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>Runs a workflow to its report. A target maps a step and the time to a status and a latency.
/// </summary>
internal static class ScriptedJobs
{
    public const string A = "{ 'name': 'a', 'url': 'http://h/' }";
    public const string B = "{ 'name': 'b', 'url': 'http://h/' }";
    public const string Users = $"'vus': 4, 'duration': '30s', 'steps': [{A}]";

    public static Func<int, long, (int, int)> Hang(int from, int until) =>
        (_, now) => (200, now >= from * 1000 && now < until * 1000 ? (int)((until * 1000) - now) : 100);

    // Each request then fails just before its wait would be long.
    public static Func<int, long, (int, int)> TimeOutAfter(int second) =>
        (_, now) => now < second * 1000 ? (200, 100) : (504, 1900);

    public static JobConclusion? Conclude(
        string workflow, string thresholds, Func<int, long, (int, int)> target)
    {
        var job = End(workflow, $"'thresholds': [{thresholds}],", Result(workflow, target));
        return ReportJson.Of(job).Conclusion;
    }

    public static ReportJson Run(
        string workflow, string thresholds, Func<int, long, (int, int)> target, int loops = 1) =>
        ReportJson.Of(End(workflow, $"'thresholds': [{thresholds}],", Result(workflow, target, loops)));

    public static WorkflowResult Result(string workflow, Func<int, long, (int, int)> target, int loops = 1)
    {
        var stats = new ScriptedHost(workflow.Replace('\'', '"'), loops) { Target = target }.Run();
        return new(0, 1, "worker", new AttemptOutcome(AttemptState.Completed, "", 0, stats, default));
    }

    public static JobStatus End(string workflow, string job, params WorkflowResult[] results) => new(
        default, DefaultLimits.AddTo(ScriptedHost.Read(workflow.Replace('\'', '"'), job.Replace('\'', '"'))),
        JobState.Completed, "", 1, default, null,
        [new(0, "a", SlotPhase.Reported, "", new(SlotState.Completed, "", results), [])])
    {
        MaxMissingLoad = JobDefaults.MaxMissingLoadMillionths,
    };
}
