using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class LoadBalanceTests
{
    private const long Noon = 1_800_000_000_000;
    private const string Plain = "'duration': '100s', 'rate': 1, 'http': { 'url': 'http://h/' }";
    private const string Polling = """
        'duration': '100s', 'rate': 1, 'steps': [
          { 'name': 'a', 'url': 'http://h/', 'until': '${vu} == 7' }, { 'name': 'b', 'url': 'http://h/' }]
        """;

    [Theory]
    [InlineData("'errorRate < 0.01'", JobConclusion.ThresholdCrossed)]
    [InlineData("'errorRate < 0.25'", JobConclusion.Passed)]
    [InlineData("{ 'condition': 'errorRate < 0.4', 'step': 'b' }", JobConclusion.Inconclusive)]
    [InlineData("'iterationErrorRate <= 0.4'", JobConclusion.Passed)]
    [InlineData("'iterationErrorRate < 0.4'", JobConclusion.ThresholdCrossed)]
    public void Polls_do_not_dilute_failed_iterations(string threshold, JobConclusion conclusion) =>
        Assert.Equal(conclusion, JobReport.Of(Job(Polling, threshold, Result(GaveUp()))).Conclusion);

    [Fact]
    public void A_report_with_its_stored_verdict_is_the_report_without_it()
    {
        var job = Job(Polling, "'errorRate < 0.01', 'p95Ms < 9'", Result(GaveUp()));

        var fresh = JobReport.Of(job);
        var stored = JobReport.Of(job with { Verdict = JobJudgement.MakeVerdict(job) });

        Assert.NotEmpty(fresh.Missing);
        Assert.Equal(fresh.Missing, stored.Missing);
        Assert.Equal(fresh.Thresholds, stored.Thresholds);
        Assert.Equal(fresh.Notes, stored.Notes);
        Assert.Equal(JobConclusion.ThresholdCrossed, stored.Conclusion);
    }

    [Fact]
    public void A_stored_verdict_counts_although_todays_rule_would_judge_otherwise()
    {
        var job = Job(Polling, "'errorRate < 0.01'", Result(GaveUp()));
        var threshold = new JudgedThreshold(IsCrossed: false, MeasuredLow: -1, MeasuredHigh: 0, OpenWaits: 0);
        var passed = new Verdict(new JobEnding(JobConclusion.Passed, 4120, 40), [threshold], Missing: []);

        var report = JobReport.Of(job with { Verdict = passed });

        Assert.Equal(JobConclusion.Passed, report.Conclusion);
        Assert.Equal(ulong.MaxValue, Assert.Single(report.Thresholds).MeasuredMillionths);
        Assert.Empty(report.Missing);
    }

    [Fact]
    public void A_worker_that_counts_no_iterations_lacks_no_load()
    {
        var old = Result(Sent(50) with { Iterations = null }) with { Workflow = 1 };

        var report = JobReport.Of(Job($"{Plain}, 'workers': 2", "'p95Ms < 9'", Result(Sent(50)), old));

        Assert.Empty(report.Missing);
        Assert.Null(report.Totals.Stats.Iterations);
    }

    [Fact]
    public void Load_without_proof_is_missing_also_without_a_cause()
    {
        var missing = Assert.Single(JobReport.Of(Job(Plain, "'p95Ms < 9'", Result(Sent(49)))).Missing);

        Assert.Equal((MissingCause.Unexplained, 500_000), (missing.Cause, missing.Millionths));
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(52, 250_000)]
    public void A_retry_that_comes_later_lacks_at_the_planned_time(int gapSeconds, int millionths)
    {
        var retried = Resumed(Sent(25, seconds: 50), gapSeconds, Sent(25, seconds: 50));

        var job = Job(
            $"{Plain}, 'workers': 2", "'p95Ms < 9'", retried, Result(Sent(50)) with { Workflow = 1 });

        Assert.Equal(millionths, JobReport.Of(job).Missing.Sum(one => one.Millionths));
    }

    [Fact]
    public void A_spike_is_whole_if_all_its_load_comes_later()
    {
        const string Spike = """
            'rate': 1, 'http': { 'url': 'http://h/' }, 'stages': [{ 'duration': '500s', 'rate': 1 },
              { 'duration': 0, 'rate': 9 }, { 'duration': '5s', 'rate': 9 }]
            """;

        var job = Job(Spike, "'p95Ms < 9'", Resumed(Sent(50, seconds: 50), 15, Sent(495, seconds: 455)));

        Assert.Equal(JobConclusion.Passed, JobReport.Of(job).Conclusion);
    }

    [Theory]
    [InlineData(101, JobConclusion.Passed)]
    [InlineData(161, JobConclusion.Inconclusive)]
    public void A_part_is_only_as_late_as_the_length_of_the_job_allows(int took, JobConclusion conclusion)
    {
        var later = Result(Sent(50) with { Began = new WallTime(Noon + 60_000) }) with { Workflow = 1 };
        var job = Job(
            $"{Plain}, 'workers': 2", "'p95Ms < 9'", Result(Sent(50) with { Began = new(Noon) }), later);

        var report = JobReport.Of(job with { Submitted = new(Noon), Ended = new(Noon + (took * 1000)) });

        Assert.Equal(conclusion, report.Conclusion);
    }

    [Theory]
    [InlineData(200, 1, "50% of the peak load")]
    [InlineData(200, 2, "50% of the peak load")]
    [InlineData(100, 1, "2.4% of the load")]
    public void Drops_count_against_a_short_spike_only_if_they_were_in_it(
        int firstDrop, int datacenters, string text)
    {
        const string Spike = """
            'rate': 10, 'http': { 'url': 'http://h/' }, 'stages': [{ 'duration': '200s', 'rate': 10 },
              { 'duration': 0, 'rate': 20 }, { 'duration': '5s', 'rate': 20 }]
            """;
        var seconds =
            from second in Enumerable.Range(0, 205)
            let dropped = second >= firstDrop && second < firstDrop + 5 ? 10 : 0
            select Timeline.Of(
                (Noon / 1000) + second,
                TimelineInterval.None with { Runs = (second < 200 ? 10 : 20) - dropped, Dropped = dropped });
        var stats = Sent(2050, seconds: 205) with
        {
            Dropped = 50,
            Began = new(Noon),
            Timeline = seconds.Aggregate((a, b) => a.Merge(b)),
        };
        var job = Job(Spike, "'p95Ms < 9'", Result(stats));
        var places = job.Spec.Datacenters with { Count = datacenters, MovesOnLoss = datacenters > 1 };

        var report = JobReport.Of(job with
        {
            Spec = job.Spec with { Datacenters = places },
            Slots = [.. Enumerable.Range(0, datacenters).Select(slot => job.Slots[0] with { Slot = slot })],
        });

        Assert.StartsWith(text, Assert.Single(report.Missing).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_that_a_user_could_not_send_costs_its_whole_iteration()
    {
        const string Users =
            "'duration': '100s', 'vus': 1, 'steps': [{ 'url': 'http://h/' }, { 'url': 'http://h/b' }]";
        var stats = Sent(1000) with { Dropped = 20, Iterations = new(Completed: 100), Unsent = new(100_000) };

        var missing = JobReport.Of(Job(Users, "'p95Ms < 9'", Result(stats))).Missing;

        Assert.Equal(200_000, Assert.Single(missing).Millionths);
    }

    [Fact]
    public void Missing_load_is_said_to_be_of_the_completed_datacenters_if_one_did_not_complete()
    {
        var job = Job(Plain, "'p95Ms < 9'", Result(Sent(49)));
        var failed = new SlotStatus(1, "b", SlotPhase.Reported, "", new(SlotState.Failed, "", []), []);

        var missing = JobReport.Of(job with { Slots = [job.Slots[0], failed] }).Missing;

        Assert.Contains("in the completed datacenters", missing[0].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(74, true)]
    [InlineData(75, false)]
    public void Iterations_that_the_end_cuts_off_get_a_note_if_a_quarter_lack_a_step(long last, bool hasNote)
    {
        var (none, note) = (LatencyHistogram.Empty, new NoteCount(NoteCount.CutRun, 100));
        var stats = Sent(100 + last) with
        {
            Steps = [new("a", 100, 0, 0, none, none), new("b", last, 0, 0, none, none)],
            Notes = [note],
        };

        var notes = JobReport.Of(Job(TwoSteps, "", Result(stats))).Notes;

        Assert.Equal(hasNote, notes.Contains($"workflow 'w': {note.Sentence}"));
    }

    [Fact]
    public void A_step_that_polls_several_times_in_an_iteration_counts_each_time()
    {
        var stats = GaveUp();
        stats = stats with { Steps = [stats.Steps[0] with { Held = 360 }, stats.Steps[1]] };

        var report = JobReport.Of(Job(Polling, "'errorRate < 0.1'", Result(stats)));

        Assert.Equal(JobConclusion.Passed, report.Conclusion);
    }

    [Fact]
    public void The_proven_load_lacks_the_share_of_failed_iterations()
    {
        var second = new TimelineInterval(10, 0, 0, 0, LatencyHistogram.From([(5000, 10)])) { Runs = 10 };
        var stats = GaveUp() with
        {
            Began = new WallTime(Noon),
            Timeline = Enumerable.Range((int)(Noon / 1000), 10).Select(at => Timeline.Of(at, second))
                .Aggregate((all, next) => all.Merge(next)),
        };
        var load = Polling.Replace("'100s', 'rate': 1", "'10s', 'rate': 10");

        var shown = ReportJson.Of(Job(load, "'p95Ms < 9'", Result(stats))).Workflows[0].SentLoad!;

        Assert.Equal((10, 6), (shown.Sent[5], shown.Proven![5]));
    }

    [Fact]
    public void Failed_requests_of_a_tool_are_missing()
    {
        var spec = TestJob.ReadValid("""
            { "name": "j", "workflows": [
              { "name": "w", "kind": "k6", "duration": "100s", "vus": 1, "tool": { "script": "a.js" } }] }
            """);
        var job = Job(Plain, "", Result(Sent(100) with { Errors = 40 }));

        var report = JobReport.Of(job with { Spec = spec });

        Assert.Equal(400_000, report.Missing.Sum(one => one.Millionths));
    }

    private static string TwoSteps => Polling.Replace(", 'until': '${vu} == 7'", "");

    private static AttemptStats GaveUp() => Sent(4120) with
    {
        Errors = 40,
        Iterations = new(Completed: 60, Failed: 40),
        Steps =
        [
            new("a", 4060, 40, 0, LatencyHistogram.Empty, LatencyHistogram.Empty) { Held = 60 },
            new("b", 60, 0, 0, LatencyHistogram.Empty, LatencyHistogram.Empty),
        ],
    };

    private static JobStatus Job(string load, string threshold, params WorkflowResult[] results)
    {
        var spec = TestJob.ReadValid($$"""
            { 'name': 'j', 'thresholds': [{{threshold}}],
              'workflows': [{ 'name': 'w', 'kind': 'http', {{load}} }] }
            """.Replace('\'', '"'));
        var slot = new SlotStatus(0, "a", SlotPhase.Reported, "", new(SlotState.Completed, "", results), []);
        return new JobStatus(default, spec, JobState.Completed, "", 1, default, null, [slot])
        {
            MaxMissingLoad = JobDefaults.MaxMissingLoadMillionths,
        };
    }

    private static WorkflowResult Resumed(AttemptStats first, int gapSeconds, AttemptStats second) =>
        Result(second) with
        {
            Attempts = 2,
            Earlier =
            [
                new(1, "worker", AttemptState.Lost, "", first)
                {
                    Next = new ResumePoint(first.Ran, 0),
                    Gap = Duration.FromSeconds(gapSeconds),
                },
            ],
        };

    private static WorkflowResult Result(AttemptStats stats) =>
        new(0, 1, "worker", new AttemptOutcome(AttemptState.Completed, "", 0, stats, default));

    private static AttemptStats Sent(long requests, int seconds = 100) => AttemptStats.None with
    {
        Requests = requests,
        Succeeded = LatencyHistogram.From([(5000, requests)]),
        Ran = Duration.FromSeconds(seconds),
        Iterations = new(Completed: requests),
    };
}
