using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results.Baselines;

/// <summary>A run of 20 requests a second, which all take equally long.</summary>
internal static class SteadyRun
{
    public const string Steady = "'duration': '10s', 'rate': 20";

    public static JobSpec Job(string load)
    {
        var file = $"{{ 'name': 'j', 'workflows': [{{ 'name': 'w', 'kind': 'http', {load}, "
            + "'http': { 'url': 'http://h/' } }] }";
        return JobSpecReader.Read(Encoding.UTF8.GetBytes(file.Replace('\'', '"')), null, [])!;
    }

    public static ReportJson Lacking(ReportJson run) => run with
    {
        MissingLoad = [new("w", 0.5m, MissingCause.NoSession, "half is missing", IsTolerated: false)],
    };

    public static AttemptStats WithSteps(AttemptStats stats, params int[] milliseconds) => stats with
    {
        Steps =
        [
            .. milliseconds.Select((ms, i) => new StepStats(
                $"s{i}", 100, 0, 0, LatencyHistogram.From([(ms * 1000, 100)]), LatencyHistogram.Empty)),
        ],
    };

    public static ReportJson Run(
        int milliseconds, int seconds = 10, string datacenter = "dc-a",
        Func<AttemptStats, AttemptStats>? change = null)
    {
        var stats = AttemptStats.None with
        {
            Requests = 20 * seconds,
            Succeeded = LatencyHistogram.From([(milliseconds * 1000, 20 * seconds)]),
            Timeline = Enumerable.Range(1_700_000_000, seconds)
                .Select(second => Timeline.Of(second, new TimelineInterval(
                    20, 0, 0, 1000, LatencyHistogram.From([(milliseconds * 1000, 20)]))))
                .Aggregate((all, next) => all.Merge(next)),
        };
        var job = EndedJob.Of(Job(Steady), change?.Invoke(stats) ?? stats);
        return ReportJson.Of(job with { Slots = [job.Slots[0] with { Datacenter = datacenter }] });
    }
}
