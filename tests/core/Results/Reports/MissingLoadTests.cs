using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class MissingLoadTests
{
    private const string Latency = "'thresholds': ['p95Ms < 200']";
    private const string Rate = "'rate': 10, 'http': { 'url': 'http://h/' }";
    private const string Users = "'vus': 10, 'http': { 'url': 'http://h/' }";
    private const string TwoSteps =
        "'vus': 1, 'steps': [{ 'name': 'a', 'url': 'http://h/' }, { 'name': 'b', 'url': 'http://h/' }]";

    [Theory]
    [InlineData(Latency, 5, JobConclusion.Passed)]
    [InlineData(Latency, 6, JobConclusion.Inconclusive)]
    [InlineData("'thresholds': ['p95Ms < 1']", 6, JobConclusion.ThresholdCrossed)]
    [InlineData("'thresholds': []", 90, JobConclusion.Passed)]
    [InlineData("'thresholds': ['dropRate < 0.5']", 40, JobConclusion.Passed)]
    [InlineData("'thresholds': ['dropped >= 0']", 40, JobConclusion.Inconclusive)]
    [InlineData($"{Latency}, 'maxMissingLoad': '40%'", 40, JobConclusion.Passed)]
    [InlineData($"{Latency}, 'maxMissingLoad': '39.5 %'", 40, JobConclusion.Inconclusive)]
    [InlineData($"{Latency}, 'maxMissingLoad': '0%'", 1, JobConclusion.Inconclusive)]
    public void Thresholds_prove_nothing_if_more_load_is_missing_than_the_job_tolerates(
        string job, int dropped, JobConclusion conclusion) =>
        Assert.Equal(
            conclusion, Report(job, Rate, Sent(100 - dropped) with { Dropped = dropped }).Conclusion);

    [Fact]
    public void A_job_without_thresholds_says_what_is_missing() => Assert.Equal(
        [
            (900_000, MissingCause.Dropped, false,
                "90% of the load of workflow 'w' was not sent: requests were due and dropped"),
        ],
        Report("'thresholds': []", Rate, Sent(10) with { Dropped = 90 }).Missing
            .Select(one => (one.Millionths, one.Cause, one.IsTolerated, one.Text)));

    [Theory]
    [InlineData(504, "5.04% of")]
    [InlineData(496, "5% of")]
    [InlineData(604, "6% of")]
    public void A_share_just_above_the_tolerance_is_not_rounded_to_it(int dropped, string text) =>
        Assert.StartsWith(
            text, Report(Latency, Users, Sent(10_000 - dropped) with { Dropped = dropped }).Missing[0].Text);

    [Theory]
    [InlineData(20, 0, "iterations failed in step 'a'")]
    [InlineData(20, 2, "iterations failed, mostly in step 'a'")]
    [InlineData(11, 10, "iterations failed in several steps")]
    public void A_step_is_blamed_only_for_clearly_most_failures(int first, int second, string text)
    {
        var stats = Steps(("a", 100, first), ("b", 100 - first, second)) with
        {
            Iterations = new IterationStats(100 - first - second, first + second),
            Unsent = new UnsentLoad { UserTime = 10_000 },
        };
        var status = Status(Latency, TwoSteps, Slot(Result(stats)));

        Assert.EndsWith(text, JobReport.Of(status).Missing[0].Text);
    }

    [Fact]
    public void Causes_add_up_against_the_tolerance()
    {
        var stats = Sent(92) with { Dropped = 4, Unsent = new UnsentLoad(Runs: 4) };

        Assert.Equal(JobConclusion.Inconclusive, Report(Latency, Rate, stats).Conclusion);
    }

    [Fact]
    public void The_text_has_the_largest_cause_with_its_share_and_a_note_has_the_others()
    {
        var stats = Sent(50) with { Dropped = 30, Unsent = new UnsentLoad(Runs: 20) };

        var report = Report("'thresholds': ['p95Ms < 100']", Rate, stats);

        Assert.Equal(
            "50% of the load of workflow 'w' is missing; the largest cause (30%): requests were due and "
            + "dropped",
            report.Missing[0].Text);
        Assert.Contains(
            "workflow 'w' also lacks load because no user had a session for the last iterations (20%)",
            report.Notes);
    }

    [Theory]
    [InlineData("{ 'condition': 'errorRate < 0.1', 'step': 'page' }", false)]
    [InlineData("'checkRate > 0.9'", false)]
    [InlineData("'iterationErrorRate < 0.1'", false)]
    [InlineData("{ 'condition': 'errorRate < 0.5', 'step': 'pay' }", true)]
    [InlineData("'errorRate < 0.3'", true)]
    public void A_threshold_allows_only_those_errors_of_a_script_that_it_counts(string threshold, bool passes)
    {
        var stats = Steps(("page", 100, 1), ("pay", 100, 40)) with
        {
            Checks = [new("", "is ok", 99, 1)],
            Iterations = new IterationStats(Completed: 100),
        };
        var spec = TestJob.ReadValid($$"""
            { 'name': 'j', 'thresholds': [{{threshold}}], 'workflows': [
              { 'name': 'w', 'kind': 'k6', 'duration': '10s', 'vus': 1, 'tool': { 'script': 'a.js' } }] }
            """.Replace('\'', '"'));
        var status = Status("'thresholds': []", Rate, Slot(Result(stats)));

        Assert.Equal(
            passes ? JobConclusion.Passed : JobConclusion.Inconclusive,
            JobReport.Of(status with { Spec = spec }).Conclusion);
    }

    [Fact]
    public void A_job_that_an_older_release_stored_keeps_its_conclusion()
    {
        var status = Status(Latency, Rate, Slot(Result(Sent(10) with { Dropped = 90 })));

        Assert.Equal(JobConclusion.Passed, JobReport.Of(status with { MaxMissingLoad = null }).Conclusion);
    }

    [Fact]
    public void A_threshold_on_drops_does_not_excuse_users_without_a_session()
    {
        var stats = Sent(15) with { Unsent = new UnsentLoad(UserTime: 100_000, WithoutSession: 90_000) };

        var report = Report("'thresholds': ['dropped < 1']", Users, stats);

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.Equal(
            (900_000, MissingCause.NoSession), (report.Missing[0].Millionths, report.Missing[0].Cause));
    }

    [Theory]
    [InlineData($"{Users}, 'iterations': 100", 30, 300_000)]
    [InlineData(Rate, 30, 300_000)]
    // The rate has time for only 100 of them.
    [InlineData($"{Rate}, 'iterations': 1000", 900, 0)]
    [InlineData($"{Rate}, 'iterations': 1000", 930, 300_000)]
    public void Runs_that_were_left_are_a_share_of_those_that_the_job_describes(
        string load, long left, int millionths) => Assert.Equal(
        millionths,
        Report(Latency, load, Sent(70) with { Unsent = new(Runs: left) }).Missing.Sum(one => one.Millionths));

    [Theory]
    [InlineData(Latency, JobConclusion.Inconclusive)]
    [InlineData("'thresholds': ['errorRate < 0.9']", JobConclusion.Passed)]
    [InlineData(
        "'thresholds': [{ 'condition': 'errorRate < 0.9', 'step': 'b' }]", JobConclusion.Inconclusive)]
    public void Steps_after_failed_ones_are_missing_unless_a_threshold_accepts_the_failures(
        string job, JobConclusion conclusion) =>
        Assert.Equal(conclusion, Report(job, TwoSteps, Steps(("a", 100, 80), ("b", 20, 0))).Conclusion);

    [Theory]
    [InlineData(0, JobConclusion.Inconclusive)]
    [InlineData(1, JobConclusion.Passed)]
    [InlineData(null, JobConclusion.Inconclusive)]
    public void Polling_proves_something_only_if_it_has_succeeded_once(int? held, JobConclusion conclusion)
    {
        const string Load = "'vus': 1, 'steps': [{ 'name': 'a', 'url': 'http://h/', 'until': '${vu} == 7' }]";
        var stats = Steps(("a", 3, 0));

        var report = Report(Latency, Load, stats with { Steps = [stats.Steps[0] with { Held = held }] });

        Assert.Equal(conclusion, report.Conclusion);
    }

    [Theory]
    [InlineData("{ 'name': 'b', 'url': 'http://h/' }", "step 'b' of workflow 'w' never ran")]
    [InlineData("{ 'name': 'b', 'url': 'http://h/', 'if': '${vu} == 7' }", null)]
    [InlineData("{ 'choose': [{ 'weight': 1, 'steps': [{ 'name': 'b', 'url': 'http://h/' }] }, "
        + "{ 'weight': 1, 'steps': [] }] }", null)]
    [InlineData("{ 'choose': [{ 'weight': 1, 'steps': [{ 'name': 'b', 'url': 'http://h/' }] }, "
        + "{ 'weight': 0, 'steps': [] }] }", "step 'b' of workflow 'w' never ran")]
    public void A_step_that_had_to_run_and_never_did_is_missing(string step, string? text)
    {
        var load = $"'vus': 1, 'steps': [{{ 'name': 'a', 'url': 'http://h/' }}, {step}]";

        var report = Report(Latency, load, Steps(("a", 9, 0), ("b", 0, 0)));

        Assert.Equal(text, report.Missing.SingleOrDefault()?.Text);
        Assert.Equal(text is null, report.Conclusion == JobConclusion.Passed);
    }

    [Fact]
    public void The_rest_of_a_list_that_was_begun_had_to_run()
    {
        const string load = """
            'vus': 1, 'steps': [{ 'choose': [{ 'weight': 9, 'steps': [] }, { 'weight': 1, 'steps': [
              { 'name': 'a', 'url': 'http://h/' }, { 'name': 'b', 'url': 'http://h/' }] }] }]
            """;

        var report = Report(Latency, load, Steps(("a", 9, 0), ("b", 0, 0)));

        Assert.Equal("step 'b' of workflow 'w' never ran", Assert.Single(report.Missing).Text);
    }

    [Theory]
    [InlineData(Users, 25, 0)]
    [InlineData(Users, 90, 650_000)]
    [InlineData($"{Users}, 'iterations': 10", 90, 0)]
    public void Setups_may_take_a_quarter_of_the_time_of_users(string load, int percent, int millionths) =>
        Assert.Equal(
            millionths,
            Report(Latency, load, Sent(10) with { Unsent = new(UserTime: 100, InSetup: percent) })
                .Missing.Sum(one => one.Millionths));

    [Fact]
    public void A_load_that_lost_its_numbers_is_unknown_and_not_said_to_have_gone_on()
    {
        var lost = new AttemptOutcome(AttemptState.Lost, "worker restarted", null, AttemptStats.None, default)
        {
            Next = new ResumePoint(Duration.Zero, 0),
            Unknown = Duration.FromSeconds(10),
        };
        var result =
            Result(Sent(100)) with { Attempts = 2, Earlier = [EarlierAttempt.Of(1, "worker", lost)] };

        var report = JobReport.Of(Status(Latency, Rate, Slot(result)));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.StartsWith("up to 50% of the load of workflow 'w' is unknown", report.Missing[0].Text);
        Assert.True(report.Coverage.IsPartlyUnknown);
        Assert.Contains("and started its load again", report.Notes[0]);
    }

    [Fact]
    public void The_report_names_the_time_after_the_last_numbers_of_a_crashed_generator()
    {
        var crashed = new AttemptOutcome(AttemptState.Failed, "exit code 134", 134, Sent(100), default)
        {
            Unknown = Duration.FromSeconds(2),
        };
        var slot = Slot(Result(Sent(100)) with { Outcome = crashed }, SlotState.Failed);

        Assert.Contains(
            JobReport.Of(Status(Latency, Rate, slot)).Notes,
            note => note.Contains("up to 2 s of load are unknown", StringComparison.Ordinal));
    }

    [Fact]
    public void Best_effort_accepts_datacenters_that_did_not_complete()
    {
        var failed = Slot(Result(Sent(1) with { Dropped = 99 }), SlotState.Failed) with { Datacenter = "b" };
        var job = $"{Latency}, 'datacenters': {{ 'count': 2 }}, 'bestEffort': {{ 'minDcs': 1 }}";

        Assert.Equal(
            JobConclusion.Passed, JobReport.Of(Status(job, Rate, Slot(Result(Sent(100))), failed))
                .Conclusion);
    }

    [Theory]
    [InlineData(Latency)]
    [InlineData("'thresholds': ['dropRate < 0.01']")]
    public void A_large_workflow_does_not_hide_a_small_one(string job)
    {
        var load = $"'rate': 1000, 'http': {{ 'url': 'http://h/' }} }}, "
            + $"{{ 'name': 'small', 'kind': 'http', 'duration': '10s', {Rate}";
        var slot = Slot(Result(Sent(10_000)));
        var small = Result(Sent(50) with { Dropped = 50 }) with { Workflow = 1 };
        slot = slot with { Outcome = slot.Outcome! with { Workflows = [.. slot.Outcome.Workflows, small] } };

        var report = JobReport.Of(Status(job, load, slot));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.Equal("small", Assert.Single(report.Missing).Workflow);
    }

    [Fact]
    public void A_restored_job_may_have_run_before()
    {
        var status = Status(Latency, Rate, Slot(Result(Sent(100)))) with { IsRestored = true };

        Assert.Equal(JobConclusion.Inconclusive, JobReport.Of(status).Conclusion);
    }

    private static JobReport Report(string job, string load, AttemptStats stats) =>
        JobReport.Of(Status(job, load, Slot(Result(stats))));

    private static JobStatus Status(string job, string load, params SlotStatus[] slots)
    {
        var spec = TestJob.ReadValid($$"""
            { 'name': 'j', {{job}},
              'workflows': [{ 'name': 'w', 'kind': 'http', 'duration': '10s', {{load}} }] }
            """.Replace('\'', '"'));
        return new JobStatus(default, spec, JobState.Completed, "", 1, default, null, slots)
        {
            MaxMissingLoad = spec.MaxMissingLoad ?? JobDefaults.MaxMissingLoadMillionths,
        };
    }

    private static SlotStatus Slot(WorkflowResult result, SlotState state = SlotState.Completed) =>
        new(0, "a", SlotPhase.Reported, "", new SlotOutcome(state, "", [result]), []);

    private static WorkflowResult Result(AttemptStats stats) =>
        new(0, 1, "worker", new AttemptOutcome(AttemptState.Completed, "", 0, stats, default));

    private static AttemptStats Sent(long requests) => AttemptStats.None with
    {
        Requests = requests,
        Succeeded = Fast(requests),
        Ran = Duration.FromSeconds(10),
    };

    private static AttemptStats Steps(params (string Name, long Requests, long Errors)[] steps) =>
        Sent(steps.Sum(step => step.Requests)) with
        {
            Errors = steps.Sum(step => step.Errors),
            Steps =
            [
                .. steps.Select(step => new StepStats(
                    step.Name, step.Requests, step.Errors, 0, Fast(step.Requests), LatencyHistogram.Empty)),
            ],
        };

    private static LatencyHistogram Fast(long count) =>
        count == 0 ? LatencyHistogram.Empty : LatencyHistogram.From([(5000, count)]);
}
