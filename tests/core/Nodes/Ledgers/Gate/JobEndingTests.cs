using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

/// <summary>What a list says of an ended job.</summary>
public sealed class JobEndingTests
{
    private const string File = """
        { "name": "j", "datacenters": { "count": 2 },
          "workflows": [{ "name": "w", "kind": "http", "duration": "2s", "vus": 1,
                          "http": { "url": "http://h/" } }] }
        """;

    private static readonly string[] Thresholds =
        ["[]", "['p95Ms < 10']", "['errorRate < 0.1', 'requests > 60']"];

    private static readonly Gen<int> Count = Gen.OneOf(Gen.Int[0, 1], Gen.Int[0, 50]);

    private static readonly Gen<AttemptStats> Numbers = Gen.Select(
        Count, Count, Gen.Int[1, 20_000], Stats);

    private readonly JobLedgerBench _bench = new();

    [Fact]
    public void A_list_says_what_the_report_says_also_from_a_snapshot_and_from_the_archive() => Gen.Select(
        Gen.Int[0, 2].Select(at => Thresholds[at]),
        Gen.Select(Gen.Frequency((4, Gen.Const(SlotState.Completed)), (1, Gen.Enum<SlotState>())), Numbers)
            .Array[0, 2],
        Gen.Int[0, 5]).Sample(
        (thresholds, outcomes, cancel) =>
        {
            var bench = new JobLedgerBench();
            bench.When(new JobCommand.JobsExpired(Duration.Zero, long.MaxValue));
            var id = bench.Create(TestJob.ReadValid(TestJob.With(File, "$.thresholds", thresholds)));
            SlotKey[] slots = [bench.Start(id, 0, "east"), bench.Start(id, 1, "west")];
            Assert.Null(Listed(bench));
            if (cancel < 2)
                bench.When(new JobCommand.CancelRequested(id) { Crossed = cancel == 0 ? null : "p95Ms < 5" });
            foreach (var (slot, (state, stats)) in slots.Zip(outcomes))
                bench.When(new JobCommand.SlotReported(slot, Outcome(stats) with { State = state }));
            bench.When(new JobCommand.DeadlineReached(id));
            var report = JobReport.Of(StatusOf(bench.Job(id)));
            var told = new JobEnding(report.Conclusion!.Value, report.Totals.Requests, report.Totals.Errors)
            {
                IsUnknown = report.Totals.IsUnknown,
            };

            var listed = Listed(bench)!;
            Assert.Equal(told, listed with { P95 = null, Crossed = null });
            bench.Restore();
            Assert.Equal(listed, Listed(bench));
            var each = ArchiveConfig.Default with { JobsInMemory = 0, JobsPerFile = 1 };
            if (bench.Ledger.Archive.Seal(0, each, 1) is { } file) bench.When(file.Entry);
            bench.Restore();
            Assert.Equal(listed, Listed(bench));
        },
        iter: 500);

    [Fact]
    public void A_list_does_not_say_0_requests_if_a_worker_was_lost_before_its_first_report()
    {
        var lost = new AttemptOutcome(AttemptState.Lost, "", null, AttemptStats.None, default)
        {
            Unknown = Duration.FromSeconds(1),
        };

        End(new SlotOutcome(SlotState.Failed, "", [new WorkflowResult(0, 1, "w", lost)]));

        Assert.True(Listed(_bench)!.IsUnknown);
    }

    [Fact]
    public void A_job_without_thresholds_whose_requests_all_failed_has_not_passed()
    {
        End(Outcome(Stats(0, 7, 100)));

        Assert.Equal(
            new JobEnding(JobConclusion.ThresholdCrossed, 14, 14)
            {
                Crossed = "at least one request succeeds",
            },
            Listed(_bench));
    }

    [Fact]
    public void A_list_names_the_crossed_threshold_and_has_the_p95()
    {
        End(Outcome(Stats(5, 0, 20_000)), "['errorRate < 0.1', 'p95Ms < 10']");

        Assert.Equal(("p95Ms < 10", 20), (Listed(_bench)!.Crossed, Listed(_bench)!.P95?.Milliseconds));
    }

    [Fact]
    public void A_job_is_judged_once_however_often_it_is_listed()
    {
        End(Outcome(Stats(5, 0, 100)));

        Assert.Same(Listed(_bench), Listed(_bench));
    }

    [Fact]
    public void A_result_of_a_workflow_that_the_job_lacks_leaves_it_in_the_list()
    {
        var outcome = Outcome(Stats(5, 0, 100));
        End(outcome with { Workflows = [outcome.Workflows[0] with { Workflow = 9 }] });

        Assert.Null(Listed(_bench));
    }

    [Fact]
    public void Numbers_that_overflow_leave_the_job_in_the_list()
    {
        var endless = Stats(5, 0, 100) with { Lag = LatencyHistogram.From([(1, long.MaxValue)]) };
        End(Outcome(endless), "['p95Ms < 10']");

        Assert.Null(Listed(_bench));
    }

    private static JobEnding? Listed(JobLedgerBench bench) =>
        Assert.Single(bench.Ledger.Newest([0], 9)).Ending;

    private static AttemptStats Stats(int good, int bad, int microseconds) =>
        new(good + bad, bad, 0, 0, LatencyHistogram.From([(microseconds, good)]), []);

    private static SlotOutcome Outcome(AttemptStats stats) => new(
        SlotState.Completed, "",
        [new WorkflowResult(0, 1, "w", new AttemptOutcome(AttemptState.Completed, "", 0, stats, default))]);

    private static JobStatus StatusOf(LedgerJob job) => new(
        job.Id, job.Spec, job.State, job.Reason, 1, job.Submitted, job.Ended,
        [
            .. job.Slots.Select(slot =>
                new SlotStatus(slot.Slot, slot.Datacenter, SlotPhase.Reported, "", slot.Outcome, [])
                {
                    IsUnheard = slot.Outcome is null,
                }),
        ])
    {
        IsAborted = job.Crossed is not null,
    };

    private void End(SlotOutcome outcome, string thresholds = "[]")
    {
        var id = _bench.Create(TestJob.ReadValid(TestJob.With(File, "$.thresholds", thresholds)));
        SlotKey[] slots = [_bench.Start(id, 0, "east"), _bench.Start(id, 1, "west")];
        foreach (var slot in slots) _bench.When(new JobCommand.SlotReported(slot, outcome));
    }
}
