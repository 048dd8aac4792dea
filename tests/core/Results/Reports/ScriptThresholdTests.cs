using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class ScriptThresholdTests
{
    private const string OnPay = "{ 'condition': 'requests < 9', 'step': 'pay' }";

    private static readonly AttemptStats Script = AttemptStats.None with { Began = new WallTime(1000) };

    [Theory]
    [InlineData("values > 1", 3)]
    [InlineData("sum > 1", 12)]
    [InlineData("avg > 1", 4)]
    [InlineData("MIN > 0", 1)]
    [InlineData("maxMs > 1", 9)]
    [InlineData("p99.9>1", 9)]
    public void A_threshold_judges_a_metric_of_all_workers(string condition, long value)
    {
        var verdict = Judge(OnMetric(condition), Metric(1, 2), Metric(9));

        Assert.Equal((value * 1_000_000, false), (verdict.MeasuredMillionths, verdict.IsCrossed));
        Assert.Equal($"{condition} for metric 'own'", verdict.Threshold.Described);
    }

    [Theory]
    [InlineData("p95 < 99", true)]
    [InlineData("min >= 0", true)]
    [InlineData("avg < 99", false)]
    public void Clamped_values_leave_only_count_sum_and_average(string condition, bool isCrossed)
    {
        var clamped = Script with { Metrics = [Metric(0).Metrics[0] with { IsClamped = true }] };

        Assert.Equal(isCrossed, Judge(OnMetric(condition), Metric(1), clamped).IsCrossed);
    }

    [Theory]
    [InlineData("k6", "{ 'condition': 'errorRate < 1', 'metric': 'own' }", "condition")]
    [InlineData("k6", "{ 'condition': 'waiting.p95Ms < 1', 'metric': 'own' }", "condition")]
    [InlineData("k6", "{ 'condition': 'count < 10', 'metric': 'own' }", "condition")]
    [InlineData("k6", "{ 'condition': 'sum', 'metric': 'own' }", "condition")]
    [InlineData("k6", "{ 'condition': 'sum > 1' }", "condition")]
    [InlineData("k6", "{ 'condition': 'sum > 1', 'metric': 'own', 'step': 'pay' }", "metric")]
    [InlineData("locust", "{ 'condition': 'sum > 1', 'metric': 'own' }", "metric")]
    public void A_metric_needs_its_own_conditions_and_a_tool_that_has_metrics(
        string kind, string threshold, string field) =>
        Assert.Equal($"$.thresholds[0].{field}", Assert.Single(TestJob.FaultsOf(Job(threshold, kind))).Path);

    [Theory]
    [InlineData(OnPay)]
    [InlineData("{ 'condition': 'sum > 1', 'metric': 'own', 'abort': true }")]
    public void A_threshold_on_a_name_of_a_script_is_kept(string threshold)
    {
        var spec = TestJob.ReadValid(Job(threshold));
        var again = TestJob.ReadValid(System.Text.Encoding.UTF8.GetString(BlockWriter.ToJson(spec)));

        Assert.Equal(spec.Thresholds, again.Thresholds);
    }

    [Theory]
    [InlineData(OnPay)]
    [InlineData("{ 'condition': 'values < 9', 'metric': 'own' }")]
    [InlineData("{ 'condition': 'checkRate >= 0', 'check': 'paid' }")]
    public void A_name_that_never_came_is_crossed(string threshold)
    {
        var report = Report(threshold, Steps("home"));

        Assert.True(report.Thresholds[0].IsCrossed);
        Assert.Contains(report.Notes, note => note.Contains("measured nothing: no ", default));
    }

    [Fact]
    public void A_step_that_may_be_in_the_rest_of_another_worker_is_crossed()
    {
        var report = Report(OnPay, Steps("pay"), Steps("home", "other"));

        Assert.True(report.Thresholds[0].IsCrossed);
        Assert.Contains(report.Notes, note => note.Contains("too many names of requests", default));
        Assert.False(Judge(OnPay, Steps("pay"), Steps("pay", "other")).IsCrossed);
    }

    [Fact]
    public void A_step_is_crossed_if_a_worker_has_reported_requests_without_steps() =>
        Assert.True(Judge(OnPay, Steps("pay"), Steps("pay") with { Steps = [], Began = null }).IsCrossed);

    [Fact]
    public void A_check_that_may_be_in_the_rest_is_crossed()
    {
        var cut = Steps("pay") with { Checks = [new("a", "paid", 1, 0), new("other", "other", 0, 1)] };

        Assert.True(Judge("{ 'condition': 'checkRate >= 1', 'check': 'paid' }", cut).IsCrossed);
        Assert.False(Judge("{ 'condition': 'checkRate >= 1', 'check': 'paid', 'step': 'a' }", cut).IsCrossed);
    }

    [Fact]
    public void A_named_step_has_all_its_requests_after_any_merges() =>
        Gen.Int[0, 70].Array[0, 200].Array[1, 5].Sample(
            workers =>
            {
                var merged = workers
                    .Select(names => names.Select(name => Steps($"{name}").Steps).Aggregate(
                        (IReadOnlyList<StepStats>)[], StepStats.Merge))
                    .Aggregate(StepStats.Merge);

                var all = workers.SelectMany(names => names).ToList();
                Assert.Equal(all.Count, merged.Sum(step => step.Requests));
                Assert.All(
                    merged.Where(step => step.Name != "other"),
                    step => Assert.Equal(all.Count(name => $"{name}" == step.Name), step.Requests));
            },
            iter: 30);

    [Fact]
    public void A_result_of_an_older_release_keeps_its_verdicts()
    {
        var old = Steps("pay") with { Steps = [], Began = null };
        var withoutRequests = AttemptStats.None with { Checks = [new("", "paid", 1, 0)] };

        Assert.False(Judge(OnPay, old).IsCrossed);
        Assert.Equal([ThresholdVerdict.NoSuccess], Report("", withoutRequests).Thresholds);
    }

    [Fact]
    public void A_script_that_works_without_requests_passes_but_excuses_no_failed_request()
    {
        var working = Script with { WorksWithoutRequests = true };
        var report = Report("", working, Script);

        Assert.Equal((JobConclusion.Passed, 0), (report.Conclusion, report.Missing.Count));
        Assert.Equal([ThresholdVerdict.NoSuccess], Report("", Metric(1)).Thresholds);
        Assert.Equal(
            [ThresholdVerdict.NoSuccess],
            Report("", working, Script with { Requests = 1, Errors = 1 }).Thresholds);
    }

    [Theory]
    [InlineData("max < 5", 9, true)]
    [InlineData("max < 5", 1, false)]
    [InlineData("p95 < 5", 9, false)]
    [InlineData("sum > 99", 9, false)]
    public void A_metric_ends_a_job_only_if_no_later_value_can_save_it(string text, long value, bool isLost)
    {
        var spec = TestJob.ReadValid(Job($"{{ 'condition': '{text}', 'metric': 'own', 'abort': true }}"));
        var stats = Metric(value) with { Ran = Duration.FromSeconds(20) };
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "a1", stats) { Attempt = 1 };
        var status = new JobStatus(
            default, spec, JobState.Running, "", 1, default, null,
            [new SlotStatus(0, "dc-a", SlotPhase.Running, "", null, [progress])]);

        Assert.Equal(isLost, LostThreshold.In(status) is not null);
    }

    [Fact]
    public void Others_do_not_see_the_words_of_a_tool_in_the_timeline()
    {
        var timeline = Timeline.Of(1, TimelineInterval.None with { Requests = 2, Errors = 2 })
            .WithErrorKinds([new("secret", [1]), new("status 503", [1])])!;
        var status = EndedJob.Of(TestJob.ReadValid(Job("")), Script with { Timeline = timeline });

        var seen = JobReport.Of(new JobMask("stranger").Apply(status)).Totals.Stats.Timeline;

        Assert.Equal(["***", "status 503"], seen.ErrorKinds.Select(kind => kind.Kind));
    }

    [Fact]
    public void Others_can_read_a_job_whose_after_steps_have_no_status()
    {
        var spec = TestJob.ReadValid(Job(""));
        var status = EndedJob.Of(spec with { After = spec.Workflows[0] }, Script);

        Assert.Null(new JobMask("stranger").Apply(status).After);
    }

    private static string OnMetric(string condition) => $"{{ 'condition': '{condition}', 'metric': 'own' }}";

    private static string Job(string threshold, string kind = "k6") => $$"""
        { 'name': 'j', 'thresholds': [{{threshold}}], 'workflows': [
          { 'name': 'w', 'kind': '{{kind}}', 'duration': 60, 'vus': 2, 'tool': { 'script': 's' } }] }
        """.Replace('\'', '"');

    private static JobReport Report(string threshold, params AttemptStats[] datacenters) =>
        JobReport.Of(EndedJob.Of(TestJob.ReadValid(Job(threshold)), datacenters));

    private static ThresholdVerdict Judge(string threshold, params AttemptStats[] datacenters) =>
        Report(threshold, datacenters).Thresholds[0];

    private static AttemptStats Steps(params string[] names) => Script with
    {
        Requests = names.Length,
        Succeeded = LatencyHistogram.From([(1000, names.Length)]),
        Steps = [.. names.Select(one => new StepStats(one, 1, 0, 0, Script.Failed, Script.Failed))],
    };

    private static AttemptStats Metric(params long[] values) => Script with
    {
        Metrics =
            [new("own", values.Sum() * 1000, LatencyHistogram.From(values.Select(one => (one * 1000, 1L))))],
    };
}
