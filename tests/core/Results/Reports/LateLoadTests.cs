using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>One of two datacenters begins a second after the other and stops after 10 s. Its part goes on
/// 20 s later.</summary>
public sealed class LateLoadTests
{
    private const string Spike = "'stages': [{ 'duration': '40s', 'rate': 0 }, "
        + "{ 'duration': '5s', 'rate': 100 }, { 'duration': '5s', 'rate': 0 }, "
        + "{ 'duration': '950s', 'rate': 0 }]";

    [Theory]
    [InlineData("'rate': 10, 'duration': '1000s'", 9_500, JobConclusion.Passed)]
    [InlineData("'rate': 10, 'duration': '100s'", 95_000, JobConclusion.Inconclusive)]
    [InlineData(Spike, 500_000, JobConclusion.Inconclusive)]
    public void Load_that_comes_after_its_time_is_missing(string load, int millionths, JobConclusion expected)
    {
        var report = ReportOf(load, silence: default);

        var missing = Assert.Single(report.Missing);
        Assert.Equal((MissingCause.Late, millionths), (missing.Cause, missing.Millionths));
        Assert.Contains("was not sent on time", missing.Text, StringComparison.Ordinal);
        Assert.Equal(expected, report.Conclusion);
    }

    [Theory]
    [InlineData(40, "42.9% of the peak load", JobConclusion.Inconclusive)]
    [InlineData(5, "less than 0.1% of the load", JobConclusion.Passed)]
    public void A_long_test_does_not_hide_a_split_spike(int second, string words, JobConclusion expected)
    {
        var report = ReportOf(
            $$"""
            'stages': [{ 'duration': 0, 'rate': 10 }, { 'duration': '{{second}}s', 'rate': 10 },
              { 'duration': 0, 'rate': 70 }, { 'duration': '2s', 'rate': 70 },
              { 'duration': 0, 'rate': 10 }, { 'duration': '8h', 'rate': 10 }]
            """,
            silence: default);

        Assert.StartsWith(words, report.Missing.Single().Text, StringComparison.Ordinal);
        Assert.Equal(expected, report.Conclusion);
    }

    [Fact]
    public void Short_ramps_do_not_make_a_long_test_inconclusive() => Assert.Equal(
        JobConclusion.Passed,
        ReportOf(
            """
            'stages': [{ 'duration': '20s', 'rate': 100 }, { 'duration': '10m', 'rate': 100 },
              { 'duration': '20s', 'rate': 0 }]
            """,
            silence: default).Conclusion);

    [Theory]
    [InlineData("'rate': 10, 'duration': '100s'", 20, 95_000)]
    [InlineData("'rate': 10, 'duration': '100s', 'iterations': 1000", 20, 400_000)]
    [InlineData(Spike, 40, 500_000)]
    public void Silence_counts_once_with_the_load_that_was_due_in_it(string load, int seconds, int missing) =>
        Assert.Equal(missing, ReportOf(load, Duration.FromSeconds(seconds)).Missing.Single().Millionths);

    [Theory]
    [InlineData(0, 90_000)]
    [InlineData(1, 10_000)]
    public void Unknown_time_weighs_as_much_as_the_share_of_its_datacenter(int silent, int missing)
    {
        var job = TestJob.ReadValid("""
            { "name": "j", "datacenters": { "shares": { "dc-0": "90%", "dc-1": "10%" } },
              "workflows": [
                { "name": "w", "kind": "http", "rate": 10, "duration": 100, "http": { "url": "http://h" } }] }
            """);
        var (whole, unknown) = (job.Workflows[0].Duration, Duration.FromSeconds(10));
        SlotStatus[] slots = [Slot(0, 0, whole), Slot(1, 0, whole)];
        slots[silent] = Slot(silent, 0, whole - unknown, unknown);
        var status = new JobStatus(default, job, JobState.Completed, "", 0, default, null, slots);

        var gap = Assert.Single(JobReport.Of(status).Missing);
        Assert.Equal((MissingCause.Unknown, missing), (gap.Cause, gap.Millionths));
    }

    [Fact]
    public void A_share_with_requests_is_reported_although_some_of_its_load_is_unknown()
    {
        var job = EndJob("'rate': 10, 'duration': '100s'", Duration.FromSeconds(20));

        Assert.False(ShareJson.Of(job, job.Slots[1])!.IsUnreported);
    }

    [Fact]
    public void The_pause_before_a_retry_is_missing_although_the_load_is_made_later()
    {
        var report = ReportRetry(secondOfRetry: 0);

        // Half of the load lacks for 18 s, because 2 s can be chance.
        Assert.Equal(90_000, report.Missing.Single(one => one.Cause == MissingCause.Late).Millionths);
        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
    }

    [Theory]
    [InlineData(9, 20)]
    [InlineData(10, 0)]
    [InlineData(36, 26)]
    [InlineData(40, 30)]
    [InlineData(41, 20)]
    public void The_workers_clocks_tell_the_gap_if_it_fits_into_the_job(int secondOfRetry, int gap)
    {
        var report = ReportRetry(secondOfRetry);

        Assert.Equal(gap, RepeatJson.Of(report.Runs[1]).GapSeconds);
        Assert.Contains($"gap of {gap}", string.Concat(report.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_in_which_an_attempt_hung_belongs_to_the_gap() =>
        Assert.Equal(26, RepeatJson.Of(ReportRetry(36, hung: Duration.FromSeconds(3)).Runs[1]).GapSeconds);

    [Fact]
    public void A_warm_up_does_not_hide_that_an_attempt_hung()
    {
        var report = ReportRetry(32, hung: Duration.FromSeconds(3), warmUp: Duration.FromSeconds(4));

        Assert.Equal(26, RepeatJson.Of(report.Runs[1]).GapSeconds);
    }

    [Theory]
    [InlineData(36, 3)]
    [InlineData(9, 1)]
    public void The_managers_gap_counts_unless_each_attempt_has_its_entry(int secondOfRetry, int attempts) =>
        Assert.Equal(20, RepeatJson.Of(ReportRetry(secondOfRetry, attempts: attempts).Runs[1]).GapSeconds);

    /// <summary>The manager starts a retry 20 s after the load has stopped. The job takes 130 s.</summary>
    [Fact]
    public void A_load_that_goes_on_under_new_managers_is_one_load()
    {
        var report = JobReport.Of(EndUnderNewManagers());

        Assert.Equal(5_000_000, report.Totals.RateMillionths);
        // Its second half came 5 s late, of which 2 s are tolerated.
        Assert.Equal(150_000, Assert.Single(report.Missing).Millionths);
    }

    private static JobReport ReportRetry(
        int secondOfRetry, Duration hung = default, Duration? warmUp = null, int attempts = 2)
    {
        var job = TestJob.ReadValid("""
            { "name": "j", "datacenters": { "count": 2 }, "thresholds": ["requests > 0"],
              "workflows": [
                { "name": "w", "kind": "http", "rate": 10, "duration": 100, "http": { "url": "http://h" } }] }
            """);
        job = job with { Workflows = [job.Workflows[0] with { WarmUp = warmUp }] };
        var (whole, place) = (job.Workflows[0].Duration, Duration.FromSeconds(10));
        var rest = Slot(1, secondOfRetry, whole - place);
        var first = Slot(1, 0, place + hung - (warmUp ?? Duration.Zero)).Outcome!.Workflows[0].Outcome;
        var earlier = EarlierAttempt.Of(1, "worker", first with { State = AttemptState.Failed }) with
        {
            Next = ResumePoint.Start with { Place = place },
            Gap = Duration.FromSeconds(20),
        };
        var retried = rest.Outcome!.Workflows[0] with { Attempts = attempts, Earlier = [earlier] };
        SlotStatus[] slots =
            [Slot(0, 0, whole), rest with { Outcome = rest.Outcome with { Workflows = [retried] } }];

        var ended = new WallTime(130_000);
        return JobReport.Of(new JobStatus(default, job, JobState.Completed, "", 0, default, ended, slots)
        {
            MaxMissingLoad = 50_000,
        });
    }

    private static JobStatus EndUnderNewManagers()
    {
        var job = TestJob.ReadValid("""
            { "name": "j", "workflows": [
              { "name": "w", "kind": "http", "rate": 5, "duration": "20s", "http": { "url": "http://h/" } }] }
            """);
        var half = Duration.FromSeconds(10);
        var moved = new MovedPart(0, 0, [new(ResumePoint.Start with { Place = half }, false, 50)]);
        SlotStatus[] slots =
            [Slot(0, 0, half), Slot(1, 15, half) with { Datacenter = "dc-0", Moved = moved }];
        return new JobStatus(default, job, JobState.Completed, "", 0, default, null, slots)
        {
            MaxMissingLoad = 50_000,
        };
    }

    private static JobReport ReportOf(string load, Duration silence) => JobReport.Of(EndJob(load, silence));

    private static JobStatus EndJob(string load, Duration silence)
    {
        var job = TestJob.ReadValid($$"""
            { 'name': 'j', 'datacenters': { 'count': 2, 'load': 'total', 'onLoss': 'move' },
              'thresholds': ['requests > 0'],
              'workflows': [ { 'name': 'w', 'kind': 'http', {{load}}, 'http': { 'url': 'http://h/' } } ] }
            """.Replace('\'', '"'));
        var (whole, place) = (job.Workflows[0].Duration, Duration.FromSeconds(10));
        var moved = new MovedPart(1, 1, [new(ResumePoint.Start with { Place = place }, false, 50)]);
        SlotStatus[] slots =
        [
            Slot(0, 0, whole), Slot(1, 1, place, silence), Slot(2, 31, whole - place) with { Moved = moved },
        ];

        return new JobStatus(default, job, JobState.Completed, "", 0, default, null, slots)
        {
            MaxMissingLoad = 50_000,
        };
    }

    private static SlotStatus Slot(int slot, int second, Duration ran, Duration silence = default)
    {
        var stats = AttemptStats.None with
        {
            Requests = 50,
            Runs = 50,
            Succeeded = LatencyHistogram.From([(1000, 50)]),
            Ran = ran,
            Began = new WallTime(second * 1000),
        };
        var outcome = new AttemptOutcome(AttemptState.Completed, "", 0, stats, default) { Unknown = silence };
        var result = new WorkflowResult(0, 1, "worker", outcome);
        return new(slot, $"dc-{slot}", SlotPhase.Reported, "", new(SlotState.Completed, "", [result]), []);
    }
}
