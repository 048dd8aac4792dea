using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Reports;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Reports;

/// <summary>One of two datacenters stops after 10 s, and its part goes on 20 s later.</summary>
public sealed class LateLoadTests
{
    private const string Spike = "'stages': [{ 'duration': '40s', 'rate': 0 }, "
        + "{ 'duration': '5s', 'rate': 100 }, { 'duration': '5s', 'rate': 0 }, "
        + "{ 'duration': '950s', 'rate': 0 }]";

    [Theory]
    [InlineData("'rate': 10, 'duration': '1000s'", 10_000, JobConclusion.Passed)]
    [InlineData("'rate': 10, 'duration': '100s'", 100_000, JobConclusion.Inconclusive)]
    [InlineData(Spike, 500_000, JobConclusion.Inconclusive)]
    public void Load_that_comes_after_its_time_is_missing(string load, int millionths, JobConclusion expected)
    {
        var job = TestJob.ReadValid($$"""
            { 'name': 'j', 'datacenters': { 'count': 2, 'load': 'total', 'onLoss': 'move' },
              'thresholds': ['requests > 0'],
              'workflows': [ { 'name': 'w', 'kind': 'http', {{load}}, 'http': { 'url': 'http://h/' } } ] }
            """.Replace('\'', '"'));
        var (whole, place) = (job.Workflows[0].Duration, Duration.FromSeconds(10));
        var moved = new MovedPart(1, 1, [new(ResumePoint.Start with { Place = place }, false, 50)]);
        SlotStatus[] slots =
            [Slot(0, 0, whole), Slot(1, 0, place), Slot(2, 30, whole - place) with { Moved = moved }];

        var report = JobReport.Of(new JobStatus(default, job, JobState.Completed, "", 0, default, null, slots)
        {
            MaxMissingLoad = 50_000,
        });

        var missing = Assert.Single(report.Missing);
        Assert.Equal((MissingCause.Late, millionths), (missing.Cause, missing.Millionths));
        Assert.Equal(expected, report.Conclusion);
    }

    private static SlotStatus Slot(int slot, int second, Duration ran)
    {
        var stats = RunStats.None with
        {
            Requests = 50,
            Succeeded = LatencyHistogram.From([(1000, 50)]),
            Ran = ran,
            Began = new WallTime(second * 1000),
        };
        var result = new WorkflowResult(0, 1, "worker", new(AttemptState.Completed, "", 0, stats, default));
        return new(slot, $"dc-{slot}", SlotPhase.Reported, "", new(SlotState.Completed, "", [result]), []);
    }
}
