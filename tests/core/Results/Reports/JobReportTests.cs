using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class JobReportTests
{
    private const AttemptState Completed = AttemptState.Completed;
    private const AttemptState Failed = AttemptState.Failed;

    private const string File = """
        { "name": "j", "datacenters": { "count": 2 }, "thresholds": ["requests > 10", "p95Ms < 2"],
          "workflows": [
            { "name": "browse", "kind": "http", "duration": "2s", "vus": 1, "http": { "url": "http://h/" } },
            { "name": "pay", "kind": "http", "duration": "2s", "rate": 3, "http": { "url": "http://h/" } },
            { "name": "clean", "kind": "exec", "duration": "2s", "exec": { "command": ["sh"] } } ] }
        """;

    [Fact]
    public void Results_of_completed_and_failed_attempts_add_up()
    {
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(0, "dc-b", Result(0, "b1", Completed, 1), Result(1, "b2", Failed, 10)),
            Reported(1, "dc-a", Result(0, "a1", Completed, 100), Result(1, "a1", Completed, 1000))));

        Assert.Equal(1111, report.Totals.Requests);
        Assert.Equal(
            [("browse", 101), ("pay", 1010), ("clean", 0)],
            report.Workflows.Select(row => (row.Workflow, row.Requests)));
        Assert.Equal(
            [("dc-a", 1100), ("dc-b", 11)],
            report.Datacenters.Select(row => (row.Datacenter, row.Requests)));
        Assert.Equal(
            [("browse", "dc-a", 100), ("browse", "dc-b", 1), ("pay", "dc-a", 1000), ("pay", "dc-b", 10)],
            report.Cells.Select(row => (row.Workflow, row.Datacenter, row.Requests)));
        Assert.Equal(
            [("a1", 1100), ("b1", 1), ("b2", 10)],
            report.Workers.Select(row => (row.Worker, row.Requests)));
    }

    [Theory]
    [InlineData(AttemptState.Cancelled)]
    [InlineData(AttemptState.Lost)]
    public void What_was_measured_before_a_job_was_cut_off_is_its_partial_result(AttemptState state)
    {
        var report = JobReport.Of(Job(JobState.Cancelled, Reported(0, "dc-a", Result(0, "a1", state, 5))));

        Assert.Equal(5, report.Totals.Requests);
        Assert.Equal(5, Assert.Single(report.Workers).Requests);
        Assert.Contains("the result is partial: the job was cancelled", report.Notes);
        Assert.Equal(state == AttemptState.Lost, report.Notes.Any(note => note.Contains("was lost with a1")));
    }

    [Fact]
    public void Load_that_was_repeated_counts_and_is_named()
    {
        var result = Result(1, "a1", Completed, 300) with
        {
            Attempts = 2,
            Earlier =
            [
                new EarlierAttempt(
                    1, "a2", AttemptState.Lost, "no heartbeat for 12s",
                    Stats(200) with { Ran = Duration.FromSeconds(4) }),
            ],
        };
        var report = JobReport.Of(Job(JobState.Completed, Reported(0, "dc-a", result)));

        Assert.Equal(500, report.Totals.Requests);
        Assert.Equal((300, 200), (report.Coverage.DoneRequests, report.Coverage.RepeatedRequests));
        Assert.Equal([("a1", 300), ("a2", 200)], report.Workers.Select(row => (row.Worker, row.Requests)));
        Assert.StartsWith(
            "workflow 'pay' in dc-a took 2 attempts and repeated 4 s of load. "
            + "Attempt 1 ended: no heartbeat for 12s. The result has 200 requests of earlier ",
            Assert.Single(report.Notes));
    }

    [Fact]
    public void An_attempt_that_was_lost_before_its_first_report_is_named()
    {
        var result = Result(1, "a1", Completed, 300) with { Attempts = 2 };
        var report = JobReport.Of(Job(JobState.Completed, Reported(0, "dc-a", result)));

        Assert.Equal(
            "workflow 'pay' in dc-a took 2 attempts. The earlier ones ended before their first report: "
            + "their requests may be missing",
            Assert.Single(report.Notes));
    }

    [Theory]
    [InlineData(AttemptState.Cancelled, false)]
    [InlineData(AttemptState.KilledByGuard, false)]
    [InlineData(AttemptState.Cancelled, true)]
    public void A_load_that_was_stopped_is_named_unless_its_last_numbers_came(AttemptState state, bool isLast)
    {
        var stats = Stats(300) with { Ran = Duration.FromSeconds(4), IsLast = isLast };
        var result = Result(1, "a1", state, stats);

        var report = JobReport.Of(Job(JobState.Completed, Reported(0, "dc-a", result)));

        Assert.Equal(
            !isLast,
            report.Notes.Contains(
                "workflow 'pay' in dc-a was stopped: requests after its last report may be missing"));
    }

    [Fact]
    public void Workers_that_share_a_workflow_are_one_row_and_are_told_apart_in_notes()
    {
        var spec = TestJob.ReadValid("""
            { "name": "j", "workflows": [
              { "name": "browse", "kind": "http", "duration": "2s", "rate": 4, "workers": 3,
                "http": { "url": "http://h/" } },
              { "name": "pay", "kind": "http", "duration": "2s", "vus": 1,
                "http": { "url": "http://h/" } } ] }
            """);
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(
                0, "dc-a", Result(0, "a1", Completed, 3), Result(1, "a2", AttemptState.Lost, 2),
                Result(2, "a3", Completed, 2), Result(3, "a1", Completed, 10))) with
        {
            Spec = spec,
        });

        Assert.Equal(
            [("browse", 7), ("pay", 10)], report.Workflows.Select(row => (row.Workflow, row.Requests)));
        Assert.Equal(
            [("browse", "dc-a", 7), ("pay", "dc-a", 10)],
            report.Cells.Select(row => (row.Workflow, row.Datacenter, row.Requests)));
        Assert.Equal((8, 7), (report.Coverage.PlannedRequests, report.Coverage.DoneRequests));
        Assert.StartsWith(
            "part 2 of 3 of workflow 'browse' in dc-a was lost with a2", Assert.Single(report.Notes));
    }

    [Fact]
    public void A_threshold_judges_only_the_workflow_step_and_check_that_it_names()
    {
        StepStats Step(string name, long requests, long ms) => new(
            name, requests, 0, 0, LatencyHistogram.From([(ms * 1000, requests)]), LatencyHistogram.Empty);
        var stats = Stats(4) with
        {
            Steps = [Step("login", 1, 500), Step("buy", 3, 5)],
            Checks = [new("login", "ok", 1, 0), new("buy", "ok", 1, 2), new("buy", "paid", 3, 0)],
            Ran = Duration.FromSeconds(2),
        };
        decimal? Measured(Threshold threshold)
        {
            var job = Job(
                JobState.Completed,
                Reported(0, "dc-a", Result(0, "a1", Completed, stats), Result(1, "a2", Completed, 90)),
                Reported(1, "dc-b", Result(0, "b1", Completed, stats)));
            var pause = Duration.FromSeconds(5);
            job = job with
            {
                Spec = job.Spec with
                {
                    Thresholds = [threshold],
                    Workflows = [.. job.Spec.Workflows.Select(workflow => workflow with { Pause = pause })],
                },
            };
            return (decimal?)JobReport.Of(job).Thresholds[0].MeasuredMillionths / 1_000_000;
        }

        Threshold On(ThresholdMetric metric) => new(metric, ThresholdOperator.Above, 0, "");

        Assert.Equal(98, Measured(On(ThresholdMetric.Requests)));
        Assert.Equal(8, Measured(On(ThresholdMetric.Requests) with { Workflow = "browse" }));
        Assert.Equal(2, Measured(On(ThresholdMetric.Requests) with { Step = "login" }));
        Assert.Equal(500, Measured(On(ThresholdMetric.P50Ms) with { Step = "login" }));
        Assert.Equal(
            0.333333m, Measured(On(ThresholdMetric.CheckRate) with { Step = "buy", Check = "ok" }));
        Assert.Equal(1, Measured(On(ThresholdMetric.CheckRate) with { Check = "paid" }));
        // Four requests in two seconds in each datacenter. The pause before them does not count.
        Assert.Equal(4, Measured(On(ThresholdMetric.Rate) with { Workflow = "browse" }));
    }

    [Fact]
    public void A_generator_that_was_short_of_CPU_is_named()
    {
        var late = Stats(1000) with { Lag = LatencyHistogram.From([(50, 960), (40_000, 40)]) };
        var fine = Stats(1000) with { Lag = LatencyHistogram.From([(50, 995), (40_000, 5)]) };
        string[] NotesOf(AttemptStats stats) => [.. JobReport.Of(
            Job(JobState.Completed, Reported(0, "dc-a", Result(0, "a1", Completed, stats)))).Notes];

        Assert.Contains(
            "short of CPU. It was late in 40 of 1000 cases, by up to 40 ms", Assert.Single(NotesOf(late)));
        Assert.Empty(NotesOf(fine));
    }

    [Fact]
    public void A_load_that_ended_without_a_row_left_is_named_once()
    {
        var stats = Stats(10) with { ErrorKinds = [new ErrorCount("not sent: no row left in a.csv", 4)] };
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(0, "dc-a", Result(0, "a1", Completed, stats)),
            Reported(1, "dc-b", Result(0, "b1", Completed, stats))));

        Assert.Equal(
            "workflow 'browse' ended early: it has used every row of a.csv", Assert.Single(report.Notes));
    }

    [Fact]
    public void Generators_that_were_short_of_CPU_have_one_note_for_each_workflow()
    {
        var late = Stats(1000) with { Lag = LatencyHistogram.From([(50, 960), (40_000, 40)]) };
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(0, "dc-a", Result(0, "a1", Completed, late)),
            Reported(1, "dc-b", Result(0, "b1", Completed, late))));

        Assert.Contains(
            "2 load generators were short of CPU, such as the one on a1. They were late in 80 of 2000 cases, "
            + "by up to 40 ms", Assert.Single(report.Notes));
    }

    [Fact]
    public void A_job_without_one_successful_request_has_not_passed()
    {
        // Three requests were cut off, which is neither an error nor a success.
        var dead = AttemptStats.None with { Requests = 8, Errors = 5 };
        var report = JobReport.Of(
            Job(JobState.Completed, Reported(0, "dc-a", Result(0, "a1", Completed, dead))));

        Assert.Equal(JobConclusion.ThresholdCrossed, report.Conclusion);
        Assert.Equal("at least one request succeeds", report.Thresholds[^1].Threshold.Text);
        Assert.Equal(JobState.Completed, report.State);
    }

    [Fact]
    public void While_a_job_runs_the_newest_progress_counts_for_slots_that_have_not_reported()
    {
        var report = JobReport.Of(Job(
            JobState.Running,
            Reported(0, "dc-a", Result(0, "a1", Completed, 1)) with
            {
                Workflows = [Progress(0, 70)],
            },
            Running(1, "dc-b", Progress(0, 20), Progress(1, 300))));

        Assert.Null(report.Conclusion);
        Assert.Equal(321, report.Totals.Requests);
        Assert.Equal((2, 1), (report.Coverage.Wanted, report.Coverage.Completed));
        Assert.Equal(["dc-b"], report.Coverage.Missing);
    }

    [Fact]
    public void Coverage_counts_how_the_datacenters_ended()
    {
        var job = Job(
            JobState.Failed,
            Reported(0, "a") with { Outcome = new SlotOutcome(SlotState.Failed, "", []) },
            Reported(1, "b") with { Outcome = new SlotOutcome(SlotState.Cancelled, "", []) },
            Reported(2, "c"),
            Running(3, "d"),
            Running(4, ""));
        var coverage = JobReport.Of(job).Coverage;

        Assert.Equal((1, 1, 1), (coverage.Completed, coverage.Failed, coverage.Cancelled));
        Assert.Equal(["d"], coverage.Missing);
    }

    [Fact]
    public void Planned_requests_are_those_of_the_open_models_in_all_wanted_datacenters()
    {
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(0, "a", Result(0, "w", Completed, 50), Result(1, "w", Completed, 5))));

        Assert.Equal((2 * 2 * 3, 5), (report.Coverage.PlannedRequests, report.Coverage.DoneRequests));
    }

    [Fact]
    public void Without_an_open_model_no_requests_are_planned()
    {
        var job = Job(JobState.Completed);
        var closed = job with { Spec = job.Spec with { Workflows = [job.Spec.Workflows[0]] } };

        Assert.Null(JobReport.Of(closed).Coverage.PlannedRequests);
        Assert.Null(JobReport.Of(closed).Coverage.DoneRequests);
    }

    [Fact]
    public void Thresholds_are_judged_on_the_totals()
    {
        // Neither datacenter has more than ten requests; both together have.
        var slow = Stats(6) with { Succeeded = LatencyHistogram.From([(3_000, 6)]) };
        var report = JobReport.Of(Job(
            JobState.Completed,
            Reported(0, "a", Result(0, "w", Completed, 6)),
            Reported(1, "b", Result(0, "v", Completed, slow))));

        Assert.Equal([false, true], report.Thresholds.Select(verdict => verdict.IsCrossed));
        Assert.Equal(JobConclusion.ThresholdCrossed, report.Conclusion);
    }

    [Fact]
    public void A_run_tells_its_workflow_place_and_attempts()
    {
        var outcome = new AttemptOutcome(AttemptState.Failed, "exit code 3", 3, AttemptStats.None, default);
        var report = JobReport.Of(Job(
            JobState.Failed, Reported(0, "dc-a", new WorkflowResult(2, 4, "dc-a/worker-1", outcome))));

        var run = Assert.Single(report.Runs);
        Assert.Equal(("clean", 2), (run.Workflow, run.Index));
        Assert.Equal(("dc-a", "dc-a/worker-1"), (run.Datacenter, run.Worker));
        Assert.Equal((Failed, 4), (run.State, run.Attempts));
    }

    [Fact]
    public void A_row_shows_its_numbers()
    {
        var latency = LatencyHistogram.From([(100, 50), (200, 45), (250, 4), (255, 1)]);
        var stats = new AttemptStats(300, 2, 4, 5, latency, [new ErrorCount("timeout", 2)]);
        var row = new ReportRow("w", null, null, stats);

        Assert.Equal((300, 2, 6667, 4, 5),
            (row.Requests, row.Errors, row.ErrorRateMillionths, row.Stats.Dropped, row.Stats.BytesReceived));
        Assert.Equal([new ErrorCount("timeout", 2)], row.Stats.ErrorKinds);
    }

    [Fact]
    public void A_row_of_nothing_has_no_error_rate()
    {
        var row = new ReportRow(null, null, null, AttemptStats.None);

        Assert.Equal(0, row.ErrorRateMillionths);
    }

    [Fact]
    public void Rows_of_every_kind_add_up_to_the_totals_exactly() =>
        JobGens.JobStatus.Sample(
            status =>
            {
                var report = JobReport.Of(status);
                var counted = report.Runs.Select(run => run.Stats);

                var totals = Sum([report.Totals.Stats]);
                Assert.Equal(totals, Sum(counted));
                Assert.Equal(totals, Sum(report.Workflows.Select(row => row.Stats)));
                Assert.Equal(totals, Sum(report.Datacenters.Select(row => row.Stats)));
                Assert.Equal(totals, Sum(report.Cells.Select(row => row.Stats)));
                Assert.Equal(totals, Sum(report.Workers.Select(row => row.Stats)));
            },
            iter: 50);

    // Steps of different workflows are in no order.
    private static string Sum(IEnumerable<AttemptStats> parts)
    {
        var sum = AttemptStats.Sum(parts);
        return Content.Of(sum with
        {
            Steps = [.. sum.Steps.OrderBy(step => step.Name, StringComparer.Ordinal)],
            Checks = [.. sum.Checks.OrderBy(check => $"{check.Step}\n{check.Name}", StringComparer.Ordinal)],
        });
    }

    private static JobStatus Job(JobState state, params SlotStatus[] slots) => new(
        new JobId(1, 2), TestJob.ReadValid(File), state, "", 1, default, null, slots);

    private static SlotStatus Reported(int slot, string datacenter, params WorkflowResult[] results) => new(
        slot, datacenter, SlotPhase.Reported, "", new SlotOutcome(SlotState.Completed, "", results), []);

    private static SlotStatus Running(int slot, string datacenter, params WorkflowProgress[] progress) => new(
        slot, datacenter, SlotPhase.Running, "", null, progress);

    private static WorkflowProgress Progress(int workflow, long requests) =>
        new(workflow, WorkflowPhase.Running, "w", Stats(requests));

    private static WorkflowResult Result(int workflow, string worker, AttemptState state, long requests) =>
        Result(workflow, worker, state, Stats(requests));

    private static WorkflowResult Result(
        int workflow, string worker, AttemptState state, AttemptStats stats) =>
        new(workflow, 1, worker, new AttemptOutcome(state, "", 0, stats, default));

    private static AttemptStats Stats(long requests) => AttemptStats.None with
    {
        Requests = requests,
        Succeeded = LatencyHistogram.From([(1_000, requests)]),
    };
}
