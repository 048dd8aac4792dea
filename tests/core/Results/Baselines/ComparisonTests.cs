using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using static Hyperscale.Det.Tests.Core.Results.Baselines.SteadyRun;

namespace Hyperscale.Det.Tests.Core.Results.Baselines;

/// <summary>The rows and notes of two results side by side.</summary>
public sealed class ComparisonTests
{
    [Fact]
    public void A_job_of_one_workflow_in_one_datacenter_has_only_the_rows_of_its_totals()
    {
        var comparison = ComparisonJson.Of(Run(20), Run(30, change: stats => stats with { Errors = 50 }));

        Assert.Equal(
            [
                ("requests/s", 20, 20, ChangeVerdict.WithinNoise),
                ("error rate", 0, 0.25m, ChangeVerdict.Worse),
                ("p50 ms", 20, 30, ChangeVerdict.Worse), ("p95 ms", 20, 30, ChangeVerdict.Worse),
                ("p99 ms", 20, 30, ChangeVerdict.Worse),
            ],
            comparison.Differences.Select(RowOf));
        Assert.Equal((0, 0), (comparison.Parts.Count, comparison.Notes.Count));
    }

    [Theory]
    [InlineData(10, false, ChangeVerdict.Better)]
    [InlineData(10, true, ChangeVerdict.WithinNoise)]
    [InlineData(30, true, ChangeVerdict.Worse)]
    public void A_run_with_less_load_is_never_better(int milliseconds, bool lacks, ChangeVerdict verdict)
    {
        var run = Run(milliseconds);

        Assert.Equal(verdict, ComparisonJson.Of(Run(20), lacks ? Lacking(run) : run).Verdict);
        Assert.Equal(
            verdict, ComparisonJson.Of(Run(20), lacks ? run with { State = JobState.Failed } : run).Verdict);
    }

    [Theory]
    [InlineData(2, null, ChangeVerdict.Unknown)]
    [InlineData(3, 20, ChangeVerdict.Unknown)]
    [InlineData(6, 20, ChangeVerdict.Unknown)]
    [InlineData(7, 20, ChangeVerdict.WithinNoise)]
    public void A_throughput_needs_one_whole_second_and_a_verdict_five(
        int seconds, int? throughput, ChangeVerdict verdict)
    {
        var comparison = ComparisonJson.Of(Run(20), Run(20, seconds));

        Assert.Equal((throughput, verdict), (comparison.Differences[0].B, comparison.Verdict));
        Assert.Equal(verdict, ComparisonJson.Of(Run(20, seconds), Run(20)).Verdict);
    }

    [Theory]
    [InlineData(24, 0)]
    [InlineData(25, 1)]
    public void Another_datacenter_is_alike_within_a_tenth_and_two_milliseconds(
        int milliseconds, int notes) =>
        Assert.Equal(notes, ComparisonJson.Of(Run(20), Run(milliseconds, datacenter: "dc-b")).Notes.Count);

    // The baseline has 100 iterations of two requests.
    [Theory]
    [InlineData(96, "requests/s", 20, 20, ChangeVerdict.WithinNoise)]
    [InlineData(95, "iterations/s", 10, 9.5, ChangeVerdict.WithinNoise)]
    [InlineData(80, "iterations/s", 10, 8, ChangeVerdict.WithinNoise)]
    [InlineData(79, "iterations/s", 10, 7.9, ChangeVerdict.Worse)]
    public void Iterations_are_the_work_if_each_needs_more_requests_than_before(
        long completed, string metric, double was, double now, ChangeVerdict verdict)
    {
        var comparison = ComparisonJson.Of(WithIterations(new(100)), WithIterations(new(completed)));

        Assert.Equal((metric, (decimal)was, (decimal)now, verdict), RowOf(comparison.Differences[0]));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Iterations_are_the_work_if_either_run_polls(bool before, bool after)
    {
        var run = WithIterations(new(Completed: 90, CutOff: 10));
        ReportJson Polling(bool polls) => run with
        {
            Totals = run.Totals with { Iterations = run.Totals.Iterations! with { HasPolls = polls } },
        };

        var comparison = ComparisonJson.Of(Polling(before), Polling(after));

        Assert.Equal(("iterations/s", 10, 10, ChangeVerdict.WithinNoise), RowOf(comparison.Differences[0]));
    }

    [Fact]
    public void A_workflow_has_rows_for_its_checks_and_for_the_failures_and_lengths_of_its_iterations()
    {
        var (before, after) =
            (WithIterations(new(100), 100), WithIterations(new(70, 30), 200, failedChecks: 40));

        Assert.Equal(
            [
                ("failed checks", 0, 0.4m, ChangeVerdict.Worse),
                ("iteration error rate", 0, 0.3m, ChangeVerdict.Worse),
                ("iteration p50 ms", 100, 200, ChangeVerdict.Worse),
                ("iteration p95 ms", 100, 200, ChangeVerdict.Worse),
            ],
            ComparisonJson.Of(before, after).Parts.Select(RowOf));
    }

    [Theory]
    [InlineData(100, 100, null, 2)]
    [InlineData(100, null, 100, 2)]
    [InlineData(200, 100, 100, 1)]
    public void Iterations_have_no_rows_for_what_a_run_lacks_or_what_its_requests_tell(
        long completed, int? before, int? after, int rows) => Assert.Equal(
        rows, ComparisonJson.Of(
            WithIterations(new(completed), before), WithIterations(new(100), after)).Parts.Count);

    [Fact]
    public void What_only_one_run_has_is_named()
    {
        var (plain, steps) = (Run(20), Run(20, change: stats => WithSteps(stats, 20, 20)));
        var workflow = steps.Workflows[0] with { Stages = [] };
        var more = steps with { Workflows = [workflow, workflow with { Name = "x" }] };

        Assert.Equal(
            ["workflow 'x'", "step 's0'", "step 's1'", "numbers for"],
            ComparisonJson.Of(plain, more).Notes.Select(
                note => string.Join(' ', note.Split(';', ' ')[4..6])));
        Assert.Empty(ComparisonJson.Of(more, more).Notes);
    }

    [Fact]
    public void Each_of_several_workflows_with_requests_has_rows_of_its_own()
    {
        var (run, idle) = (Run(20), Run(20, change: _ => AttemptStats.None).Workflows[0]);
        run = run with { Workflows = [run.Workflows[0], idle with { Name = "idle" }] };

        Assert.Equal(["w"], ComparisonJson.Of(run, run).Parts.Select(row => row.Workflow).Distinct());
    }

    [Fact]
    public void Requests_that_failed_without_a_response_have_an_error_rate_and_no_latency()
    {
        var refused =
            Run(20, change: stats => stats with { Errors = 200, Succeeded = LatencyHistogram.Empty });

        Assert.Equal(
            [ChangeVerdict.Worse, ChangeVerdict.Unknown],
            ComparisonJson.Of(Run(20), refused).Differences.Skip(1).Take(2).Select(row => row.Change));
    }

    [Fact]
    public void Latencies_of_failed_requests_count_too()
    {
        var slow = LatencyHistogram.From([(90_000, 100)]);

        var half = Run(90, change: stats => stats with { Errors = 100, Succeeded = slow, Failed = slow });

        Assert.Equal(ChangeVerdict.Worse, ComparisonJson.Of(Run(20), half).Differences[2].Change);
    }

    [Fact]
    public void The_note_on_other_datacenters_names_the_baseline_first() => Assert.Matches(
        "ran in dc-a and job .* in dc-b", ComparisonJson.Of(Run(20), Run(90, datacenter: "dc-b")).Notes[0]);

    [Fact]
    public void Requests_stay_the_work_if_an_iteration_needs_exactly_a_twentieth_more() => Assert.Equal(
        "requests/s",
        ComparisonJson.Of(WithIterations(new(105)), WithIterations(new(100))).Differences[0].Metric);

    // Nine metrics need 3.4 standard errors, so 100 errors of 200 can become 133 by chance.
    [Theory]
    [InlineData(133, ChangeVerdict.WithinNoise)]
    [InlineData(134, ChangeVerdict.Worse)]
    public void The_noise_allows_for_all_metrics_of_requests_and_iterations(int errors, ChangeVerdict verdict)
    {
        static ReportJson Failing(int count) => Run(20, change: stats => stats with { Errors = count });

        Assert.Equal(verdict, ComparisonJson.Of(Failing(100), Failing(errors)).Verdict);
    }

    [Fact]
    public void Iterations_are_also_the_work_of_a_run_of_one_second()
    {
        static ReportJson Short(int completed) =>
            Run(20, seconds: 1, change: stats => stats with { Iterations = new(completed) });

        Assert.Equal("iterations/s", ComparisonJson.Of(Short(10), Short(5)).Differences[0].Metric);
    }

    private static (string, decimal?, decimal?, ChangeVerdict) RowOf(DifferenceJson row) =>
        (row.Metric, row.A, row.B, row.Change);

    private static ReportJson WithIterations(
        IterationStats all, int? lengthMs = null, long failedChecks = 0) =>
        Run(20, change: stats => stats with
        {
            Iterations = all,
            Checks = [new("s", "c", 100 - failedChecks, failedChecks)],
            Traffic = new(200, 1, 0, [], [])
            {
                Spans = lengthMs is { } ms ? [new(Phase.Run, LatencyHistogram.From([(ms * 1000, 100)]))] : [],
            },
        });
}
