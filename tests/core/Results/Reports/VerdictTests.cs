using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using static Hyperscale.Det.Tests.Core.Results.Reports.ScriptedJobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>The manual's rule, from the responses of a target to the conclusion.</summary>
public sealed class VerdictTests
{
    private const string AllowsErrors = "'thresholds': ['p50Ms < 500', 'errorRate < 0.2'],";
    private const string Browsing = "{ 'name': 'c', 'url': 'http://h/', 'repeat': 100, 'think': '1s' }";

    [Theory]
    [InlineData("'p95Ms < 500'", 18)]
    [InlineData("'p95Ms < 2000'", 16)]
    [InlineData("'run.p95Ms < 3000'", 14)]
    [InlineData("'p95Ms < 15000'", 0)]
    public void A_hang_is_missing_beyond_twice_the_strictest_threshold(string thresholds, int seconds) =>
        AssertMissing(seconds / 30.0, Run(Users, thresholds, Hang(5, 25)));

    [Fact]
    public void A_looser_threshold_does_not_excuse_a_hang_of_all_users() => AssertMissing(
        16 / 30.0, Run(Users, "'p95Ms < 2000', 'run.p95Ms < 30000', 'maxMs < 60000'", Hang(5, 25)));

    [Theory]
    [InlineData("'p90Ms < 1000'", JobConclusion.Inconclusive)]
    [InlineData("'p90Ms < 1000', 'p99Ms < 8000'", JobConclusion.Passed)]
    public void A_looser_threshold_allows_a_slow_tail(string thresholds, JobConclusion end)
    {
        var requests = 0;

        Assert.Equal(end, Conclude(
            $"'vus': 20, 'duration': '40s', 'steps': [{A}]", thresholds,
            (_, _) => (200, ++requests % 25 == 0 ? 5000 : 500)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Timeouts_do_not_end_a_silence(int loops)
    {
        var report = Run(Users, "'p50Ms < 500', 'errorRate < 0.2'", TimeOutAfter(10), loops);

        // The failed iterations are missing too, although the job allows them.
        AssertMissing((18 / 30.0) + (44 / 444.0), report);
        Assert.Contains("no request succeeded for 20 s", report.MissingLoad![0].Text);
        Assert.Contains("maxMissingLoad", report.MissingLoad[0].Cure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void A_wrong_clock_in_one_datacenter_makes_no_silence(int hoursAhead)
    {
        var job = End(Users, $"'datacenters': {{ 'count': 2 }}, {AllowsErrors}", WithErrors(hoursAhead: 0));
        SlotStatus second = new(
            1, "b", SlotPhase.Reported, "", new(SlotState.Completed, "", [WithErrors(hoursAhead)]), []);

        var report = ReportJson.Of(job with { Slots = [job.Slots[0], second] });

        Assert.Equal(JobConclusion.Passed, report.Conclusion);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void A_wrong_clock_of_a_retry_makes_no_silence(int hoursAhead)
    {
        var first = new EarlierAttempt(1, "first", AttemptState.Lost, "", WithErrors(hoursAhead: 0).Stats);
        var result = WithErrors(hoursAhead) with { Attempts = 2, Earlier = [first] };

        var report = ReportJson.Of(End(Users, AllowsErrors, result));

        Assert.Equal(JobConclusion.Passed, report.Conclusion);
    }

    [Fact]
    public void A_rare_slow_step_does_not_hide_a_silence()
    {
        const string once = "{ 'name': 'export', 'url': 'http://h/', 'if': '${run} <= 4' }";

        var report = Run(
            $"'vus': 4, 'duration': '30s', 'steps': [{once}, {A}]", "'p50Ms < 500', 'errorRate < 0.2'",
            (step, now) => step == 0 ? (200, 3000) : TimeOutAfter(18)(step, now));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
    }

    [Fact]
    public void A_silence_needs_no_threshold_on_a_time()
    {
        var report = Run(Users, "'errorRate < 0.2'", TimeOutAfter(10));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.Contains("no request succeeded for 20 s", report.MissingLoad![0].Text);
    }

    [Theory]
    [InlineData(10, JobConclusion.Passed)]
    [InlineData(25, JobConclusion.Inconclusive)]
    public void Without_a_threshold_on_a_time_a_target_may_answer_after_ten_seconds(
        int until, JobConclusion conclusion) => Assert.Equal(conclusion, Conclude(Users, "", Hang(5, until)));

    [Theory]
    [InlineData(16, JobConclusion.Inconclusive)]
    [InlineData(22, JobConclusion.Passed)]
    public void A_percentile_does_not_hide_that_the_target_was_slower_for_a_third_of_the_time(
        int slowFrom, JobConclusion conclusion) => Assert.Equal(
        conclusion, Conclude(Users, "'p95Ms < 300'", (_, now) => (200, now < slowFrom * 1000 ? 10 : 1500)));

    [Fact]
    public void A_long_test_does_not_hide_a_silence_in_its_spike()
    {
        const string spike = $$"""
            'vus': 1, 'steps': [{{A}}], 'stages': [{ 'duration': '250s', 'vus': 1 },
              { 'duration': 0, 'vus': 2 }, { 'duration': '8s', 'vus': 2 }]
            """;

        AssertMissing(6 / 8.0, Run(spike, "'p50Ms < 500', 'errorRate < 0.2'", TimeOutAfter(250)));
    }

    [Theory]
    [InlineData(29, 50, 0)]
    [InlineData(24, 50, 4)]
    [InlineData(1, 15, 5)]
    public void Only_the_time_between_the_warm_up_and_the_end_is_missing(int from, int until, int seconds) =>
        AssertMissing(seconds / 20.0, Run($"{Users}, 'warmUp': '10s'", "'p95Ms < 500'", Hang(from, until)));

    [Fact]
    public void A_long_test_does_not_hide_a_hang_in_its_spike()
    {
        const string spike = $$"""
            'vus': 1, 'steps': [{{A}}], 'stages': [{ 'duration': '600s', 'vus': 1 },
              { 'duration': 0, 'vus': 3 }, { 'duration': '10s', 'vus': 3 }]
            """;

        AssertMissing(0.4, Run(spike, "'p95Ms < 500'", Hang(602, 608)));
    }

    [Fact]
    public void A_rare_step_that_is_always_slow_does_not_stall() => AssertMissing(0, Run(
        $"'vus': 2, 'duration': '5m', 'steps': [{A}, {Browsing}]", "'p95Ms < 500'",
        (step, _) => (200, step == 0 ? 9000 : 100)));

    [Theory]
    [InlineData("'vus': 5")]
    [InlineData("'rate': 20")]
    [InlineData("'vus': 5, 'warmUp': '2s'")]
    public void Sessions_that_outlast_the_load_pass_without_a_note(string load)
    {
        var report = Run(
            $"{load}, 'duration': '15s', 'steps': [{Browsing}]",
            "'p95Ms < 500', 'iterationErrorRate < 0.01', 'run.p95Ms < 200000'", (_, _) => (200, 200));

        Assert.Equal(JobConclusion.Passed, report.Conclusion);
        Assert.Empty(report.Notes);
    }

    [Fact]
    public void Long_sessions_among_short_ones_do_not_pile_up()
    {
        const string mixed = $$"""
            'rate': 100, 'duration': '20s', 'steps': [{ 'choose': [
              { 'weight': 1, 'steps': [{{A}}] }, { 'weight': 1, 'steps': [{{Browsing}}] }] }]
            """;

        AssertMissing(0, Run(mixed, "'p95Ms < 500'", Hang(0, 0)));
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(25, 15)]
    public void A_pace_lacks_only_what_the_target_takes_beyond_it(int until, int seconds) =>
        AssertMissing(seconds / 30.0, Run($"{Users}, 'pace': '5s'", "'errorRate < 0.01'", Hang(5, until)));

    [Fact]
    public void A_threshold_sees_open_iterations_with_their_age() => Assert.Equal(
        15_000,
        (double)Run($"'vus': 1, 'duration': '15s', 'steps': [{Browsing}]", "'run.maxMs < 9000'", Hang(0, 0))
            .Thresholds.Single(one => !one.Passed).Value!,
        tolerance: 100);

    [Theory]
    [InlineData(100, 1, 0)]
    [InlineData(125, 1, 0.2)]
    [InlineData(125, 3, 0.2)]
    [InlineData(400, 1, 0.74)]
    public void A_rate_lacks_what_piles_up_in_a_queue(int serviceMilliseconds, int loops, double share)
    {
        var freeAt = 0L;

        var report =
            Run($"'rate': 10, 'duration': '30s', 'steps': [{A}]", "'errorRate < 0.01'", Queue, loops);

        AssertMissing(share, report);

        (int, int) Queue(int step, long now)
        {
            freeAt = Math.Max(freeAt, now) + serviceMilliseconds;
            return (200, (int)(freeAt - now));
        }
    }

    [Theory]
    [InlineData(3000, 3000)]
    [InlineData(8000, 8000)]
    [InlineData(10, 400)]
    [InlineData(200, 1500)]
    public void A_delay_that_stops_growing_does_not_pile_up(int usual, int atEnd) => AssertMissing(0, Run(
        $"'rate': 100, 'duration': '10s', 'steps': [{A}]", "'errorRate < 0.01'",
        (_, now) => (200, now < 7000 ? usual : atEnd)));

    [Fact]
    public void The_text_names_no_step_if_all_fail_alike()
    {
        var requests = 0;

        var report = Run(
            $"'vus': 1, 'duration': '30s', 'steps': [{A}, {B}, {{ 'name': 'c', 'url': 'http://h/' }}]",
            "'p95Ms < 500'", (step, _) => ((requests += step == 0 ? 1 : 0) % 9 == step ? 500 : 200, 10));

        Assert.Contains("iterations failed in several steps", report.MissingLoad![0].Text);
    }

    [Fact]
    public void Logins_that_are_still_open_take_nothing_from_iterations_that_are_done()
    {
        var logins = 0;

        Assert.Equal(JobConclusion.Passed, Run(
            $"'vus': 10, 'iterations': 20, 'setup': [{B}], 'steps': [{A}]", "'p95Ms < 2000'",
            (step, _) => (200, step == 0 ? 500 * ++logins : 400)).Conclusion);
    }

    [Fact]
    public void An_idle_worker_does_not_change_the_rate()
    {
        var busy = Result(Users, Hang(0, 0));
        var idle = busy with { Workflow = 1, Outcome = busy.Outcome with { Stats = AttemptStats.None } };

        Assert.Equal(40, ReportJson.Of(End($"{Users}, 'workers': 2", "", busy, idle)).Cells[0].Numbers.Rate);
    }

    [Fact]
    public void A_lost_worker_and_its_retry_are_events()
    {
        var first = Result(Users, Hang(0, 0));
        var second = first.Outcome with { Stats = first.Stats with { Began = new WallTime(42_000) } };
        var retried = new WorkflowResult(0, 2, "heir", second)
        {
            Earlier = [new(1, "worker", AttemptState.Lost, "", first.Stats)],
        };

        Assert.Equal(
            [new(new(30_000), "worker lost", "worker"), new(new(42_000), "retry", "heir")],
            ReportJson.Of(End(Users, "", retried)).Events);
    }

    private static void AssertMissing(double share, ReportJson report) =>
        Assert.Equal(share, (double)(report.MissingLoad?.Single().Share ?? 0), tolerance: 0.01);

    private static WorkflowResult WithErrors(int hoursAhead)
    {
        var requests = 0;
        var result = Result(Users, (_, _) => ++requests % 7 == 0 ? (503, 300) : (200, 10));
        var own = result.Stats.Timeline;
        Assert.True(Timeline.TryCreate(1, own.First + (3600 * hoursAhead), own.Intervals, out var late));
        var stats = result.Stats with { Timeline = late };
        return result with { Outcome = result.Outcome with { Stats = stats } };
    }
}
