using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

/// <summary>A job with one retry, whose only slot runs in east.</summary>
public sealed class LostSlotsTests
{
    private const string Job = """
        { "name": "j", "datacenters": { "onLoss": "move" }, "variables": { "n": { "counter": 1 } },
          "workflows": [ { "name": "w", "kind": "http", "duration": "100s", "rate": 10,
            "http": { "url": "http://h/${n}" } } ] }
        """;

    private readonly JobLedgerBench _bench = new();
    private readonly SlotKey _east;

    public LostSlotsTests()
    {
        var created = JobLedgerBench.Created(TestJob.ReadValid(Job));
        _bench.When(created with { Terms = created.Terms with { RetryBudget = 1 } });
        _east = _bench.Start(new JobId(0, 1), 0, "east");
    }

    [Fact]
    public void A_part_goes_on_from_its_last_report_and_above_its_highest_bound()
    {
        _bench.When(new JobCommand.SlotSaved(_east, [new(0, 500, 0)], After(5)));
        _bench.When(new JobCommand.SlotSaved(_east, [new(0, 400, 0)], null));
        _bench.Restore();

        Assert.Equal(JobVerdict.Applied, Lose(_east, After(10)));

        _bench.Restore();
        var job = _bench.Job(_east.Job);
        var rest = Assert.Single(job.WorkflowsOf(job.Slots[1]));
        Assert.Equal((Duration.FromSeconds(90), 500), (rest.Duration, rest.FirstRun));
    }

    [Fact]
    public void A_part_moves_once_for_each_retry()
    {
        Lose(_east, After(10));

        Assert.Equal(JobVerdict.Conflict, Lose(_east, After(10)));
        Assert.Equal(JobVerdict.Conflict, Lose(_bench.Start(_east.Job, 1, "west"), After(10)));
    }

    [Fact]
    public void A_move_does_not_hide_a_failed_workflow() =>
        Assert.Equal(JobVerdict.Conflict, Lose(_east, After(10, AttemptState.Failed)));

    [Theory]
    [InlineData(25, 250)]
    [InlineData(5, 100)]
    public void The_fuller_of_the_last_report_and_the_late_numbers_counts_once(int seconds, long requests)
    {
        Lose(_east, After(10));
        _bench.Report(_bench.Start(_east.Job, 1, "west"));

        _bench.When(new JobCommand.SlotReported(_east, After(seconds)));
        _bench.When(new JobCommand.SlotReported(_east, After(seconds)));

        Assert.Equal(JobState.Completed, _bench.Job(_east.Job).State);
        Assert.Equal(requests, Assert.Single(_bench.Slot(_east).Outcome!.Workflows).Stats.Requests);
    }

    private static SlotOutcome After(int seconds, AttemptState state = AttemptState.Lost)
    {
        var stats = AttemptStats.None with { Requests = seconds * 10, Ran = Duration.FromSeconds(seconds) };
        var outcome = new AttemptOutcome(state, "lost", null, stats, default);
        return new(SlotState.Cancelled, "lost", [new WorkflowResult(0, 1, "worker", outcome)]);
    }

    private JobVerdict Lose(SlotKey slot, SlotOutcome last) =>
        _bench.When(new JobCommand.SlotLost(slot, last));
}
