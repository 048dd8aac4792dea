using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using static Hyperscale.Det.Results.JobConclusion;
using static Hyperscale.Det.Tests.Core.Results.Reports.ScriptedJobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class DefaultThresholdsTests
{
    private const string Images = "{ 'name': 'image', 'url': 'http://h/', 'repeat': 40 }";

    [Theory]
    [InlineData("", 0, Passed)]
    [InlineData("", 200, Passed)]
    [InlineData("", 50, ThresholdCrossed)]
    [InlineData("'p95Ms < 500'", 50, ThresholdCrossed)]
    [InlineData("'errorRate < 0.05'", 50, Passed)]
    [InlineData("{ 'condition': 'errorRate < 0.05', 'step': 'a' }", 50, Passed)]
    [InlineData("'iterationErrorRate < 0.05'", 50, Passed)]
    public void A_job_without_its_own_limit_may_have_under_one_percent_of_errors(
        string thresholds, int oneIn, JobConclusion conclusion)
    {
        var requests = 0;

        var actual =
            Conclude(Users, thresholds, (_, _) => (oneIn > 0 && ++requests % oneIn == 0 ? 500 : 200, 100));

        Assert.Equal(conclusion, actual);
    }

    [Fact]
    public void The_default_is_shown_and_stored_like_a_threshold()
    {
        var job = End(Users, "", Result(Users, (_, now) => (now < 3000 ? 500 : 200, 100)));

        // A later default must not change what was stored.
        var stored = job with
        {
            Verdict = JobJudgement.MakeVerdict(job),
            Spec = job.Spec with { DefaultErrorRate = 500_000 },
        };

        var shown = Assert.Single(ReportJson.Of(stored).Thresholds);
        Assert.Equal(
            ("errorRate < 0.01", true, false, 0.1m),
            (shown.Text, shown.IsDefault, shown.Passed, shown.Value));
    }

    [Theory]
    [InlineData("", ThresholdCrossed)]
    [InlineData("'errorRate < 0.01'", ThresholdCrossed)]
    [InlineData("{ 'condition': 'errorRate < 0.01', 'workflow': 'w' }", ThresholdCrossed)]
    [InlineData("{ 'condition': 'errorRate < 0.4', 'step': 'image' }", ThresholdCrossed)]
    [InlineData("'errorRate < 0.1'", Passed)]
    [InlineData("{ 'condition': 'errorRate < 0.4', 'step': 'b' }", Passed)]
    [InlineData("'iterationErrorRate < 0.4'", Passed)]
    public void Images_do_not_excuse_that_a_third_of_the_saves_fail(string thresholds, JobConclusion end)
    {
        var saves = 0;

        var actual = Conclude(
            $"'vus': 2, 'duration': '20s', 'steps': [{Images}, {B}]", thresholds,
            (step, _) => (step == 1 && ++saves % 3 == 0 ? 500 : 200, 10));

        Assert.Equal(end, actual);
    }

    [Theory]
    [InlineData(4, Passed)]
    [InlineData(5, ThresholdCrossed)]
    public void A_step_may_have_five_times_the_limit_and_two_errors_more(int errors, JobConclusion end)
    {
        var saves = 0;

        var actual = Conclude(
            $"'vus': 1, 'iterations': 40, 'steps': [{Images}, {B}]", "",
            (step, _) => (step == 1 && ++saves <= errors ? 500 : 200, 1));

        Assert.Equal(end, actual);
    }

    [Theory]
    [InlineData("'errorRate < 0.5'", ThresholdCrossed)]
    [InlineData("'errorRate <= 1'", Passed)]
    [InlineData("{ 'condition': 'errorRate <= 1', 'step': 'b' }", Passed)]
    public void A_step_that_always_fails_needs_a_limit_that_allows_all(string thresholds, JobConclusion end)
    {
        var actual = Conclude(
            $"'vus': 2, 'duration': '10s', 'steps': [{Images}, {B}]", thresholds,
            (step, _) => (step == 1 ? 500 : 200, 10));

        Assert.Equal(end, actual);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1)]
    public void A_large_workflow_does_not_excuse_a_small_one(int iterations)
    {
        var small = $"'vus': 1, 'iterations': {iterations}, 'steps': [{B}]";
        var requests = 0;
        var failing = Result(small, (_, _) => (requests++ % 2 == 0 ? 500 : 200, 9)) with { Workflow = 1 };

        var job = End(
            $"{Users} }}, {{ 'name': 'x', 'kind': 'http', {small}", "", Result(Users, Hang(0, 0)), failing);

        var crossed = Assert.Single(JobReport.Of(job).Thresholds, verdict => verdict.IsCrossed);
        Assert.Equal("errorRate < 0.05 in step 'b' of workflow 'x'", crossed.Threshold.Described);
    }

    [Theory]
    [InlineData("", ThresholdCrossed)]
    [InlineData("'errorRate < 0.01'", ThresholdCrossed)]
    [InlineData("'errorRate < 0.1'", Passed)]
    public void A_long_test_does_not_hide_the_errors_of_its_spike(string thresholds, JobConclusion conclusion)
    {
        const string spike = $$"""
            'vus': 1, 'steps': [{{A}}], 'stages': [{ 'duration': '250s', 'vus': 1 },
              { 'duration': 0, 'vus': 2 }, { 'duration': '4s', 'vus': 2 }]
            """;
        var requests = 0;

        var actual =
            Conclude(spike, thresholds, (_, now) => (now >= 250_000 && ++requests % 4 == 0 ? 500 : 200, 100));

        Assert.Equal(conclusion, actual);
    }

    [Fact]
    public void Polls_do_not_excuse_the_step_that_polls()
    {
        const string poll = "{ 'url': 'http://h/', 'until': '${round()} == 100' }";
        var requests = 0;

        var actual = Conclude(
            $"'vus': 4, 'duration': '20s', 'steps': [{poll}]", "",
            (_, _) => (++requests % 301 == 0 ? 500 : 200, 10));

        Assert.Equal(ThresholdCrossed, actual);
    }

    [Fact]
    public void A_long_session_may_have_rare_errors()
    {
        const string session = "{ 'url': 'http://h/', 'repeat': 1000, 'think': '50ms' }";
        var requests = 0;

        var actual = Conclude(
            $"'vus': 8, 'duration': '20s', 'steps': [{session}]", "",
            (_, _) => (++requests % 300 == 0 ? 503 : 200, 10));

        Assert.Equal(Passed, actual);
    }

    [Theory]
    [InlineData(302, "", ThresholdCrossed)]
    [InlineData(302, ", 'expect': [302]", Passed)]
    [InlineData(302, ", 'method': 'POST'", Passed)]
    [InlineData(304, "", Passed)]
    public void A_redirect_is_no_answer_to_a_GET(int status, string fields, JobConclusion conclusion)
    {
        var workflow = $"'rate': 1, 'duration': '2s', 'http': {{ 'url': 'http://h/'{fields} }}";

        Assert.Equal(conclusion, Conclude(workflow, "", (_, _) => (status, 9)));
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("POST")]
    public void Redirects_that_begin_during_the_load_are_lost_sessions(string method)
    {
        var step = $"{{ 'url': 'http://h/', 'method': '{method}' }}";

        var actual = Conclude(
            $"'vus': 4, 'duration': '30s', 'steps': [{step}]", "",
            (_, now) => (now >= 25_000 ? 302 : 200, 100));

        Assert.Equal(ThresholdCrossed, actual);
    }

    [Fact]
    public void Redirects_may_come_now_and_then()
    {
        var requests = 0;

        Assert.Equal(Passed, Conclude(Users, "", (_, _) => (++requests % 25 == 0 ? 302 : 200, 100)));
    }

    [Theory]
    [InlineData("", BeforeAfterState.Failed, ThresholdCrossed)]
    [InlineData("", BeforeAfterState.Completed, ThresholdCrossed)]
    [InlineData("{ 'condition': 'checkRate >= 0', 'check': 'left' }", BeforeAfterState.Completed, Passed)]
    public void A_failed_check_of_after_fails_the_job(
        string thresholds, BeforeAfterState state, JobConclusion conclusion)
    {
        const string after = """
            'after': [{ 'url': 'http://h/',
              'check': { 'left': { 'status': 200 }, 'up': { 'status': 201 } } }],
            """;
        var stats = AttemptStats.None with { Checks = [new("/", "left", 0, 1), new("/", "up", 1, 0)] };
        var job = End(Users, $"{after} 'thresholds': [{thresholds}],", Result(Users, Hang(0, 0)));

        var report = ReportJson.Of(job with { After = new(state, "") { Stats = stats } });

        Assert.Equal(conclusion, report.Conclusion);
    }
}
