using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>What a gate tells about a part that moves.</summary>
public sealed class GateLossTests
{
    private static readonly JobSpec Load = TestJob.ReadValid("""
        { "name": "j", "datacenters": { "count": 1, "onLoss": "move" },
          "workflows": [{ "name": "w", "kind": "http", "duration": "600s", "rate": 10,
                          "http": { "url": "http://h/" } }] }
        """);

    private static readonly AttemptStats Reported =
        AttemptStats.None with { Requests = 48, Dropped = 2, Ran = Duration.FromSeconds(5) };

    private readonly GateBench _bench = new(config: GateConfig.Default);
    private readonly SlotKey _key;

    public GateLossTests()
    {
        _key = _bench.Run(Load);
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "w", Reported) { Attempt = 1 };
        _bench.Receive(GateBench.East, new Message.SlotProgressed(_key, new BootId(1), 1, [progress]));
    }

    private JobStatus Status => _bench.Status(_key.Job);

    [Fact]
    public void The_wait_for_a_silent_datacenter_ends_when_its_part_moves()
    {
        _bench.Pass(Duration.FromSeconds(16));
        var until = Status.Slots[0].Wait!.Until!.Value;

        _bench.Pass(until - _bench.Wall - Duration.FromMilliseconds(10));
        Assert.Single(Status.Slots);
        _bench.Pass(Duration.FromMilliseconds(20));
        Assert.Equal(0, Status.Slots[^1].Moved?.From);
    }

    [Fact]
    public void A_part_that_has_moved_and_gets_no_cores_in_time_says_so()
    {
        var bench = new GateBench(config: GateConfig.Default);
        var job = bench.Run(Load with { MaxWait = Duration.FromSeconds(30) }).Job;

        for (var second = 0; second < 90 && !bench.Job(job).IsEnded; second++)
        {
            bench.Heartbeat("west", GateBench.West);
            if (bench.Job(job).Slots is [_, { Datacenter: "west" } heir])
                bench.Receive(
                    GateBench.West, new Message.SlotReserved(heir.KeyIn(job), Duration.FromMinutes(10)));
            bench.Pass(Duration.FromSeconds(1));
        }

        Assert.EndsWith(
            "west had no free cores for a workflow while the job could wait", bench.Job(job).Reason,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_slow_load_keeps_its_place_when_a_restarted_manager_has_forgotten_it()
    {
        var slow = Reported with { Ran = Duration.FromSeconds(20) };
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "w", slow) { Attempt = 1 };
        _bench.Receive(GateBench.East, new Message.SlotProgressed(_key, new BootId(1), 2, [progress]));
        _bench.Receive(
            GateBench.East,
            new Message.SlotProgressed(_key, new BootId(1), 3, [progress with { Stats = Reported }]));

        _bench.Pass(Duration.FromSeconds(40));

        Assert.Equal(slow.Ran, Status.Slots[^1].Moved!.Workflows[0].Start.Place);
    }

    [Theory]
    [InlineData(48, 1, 5_000)]
    [InlineData(50, 1, 5_200)]
    [InlineData(397, 1, 39_900)]
    [InlineData(248, 5, 25_000)]
    public void Late_numbers_lose_their_drops_and_the_time_of_those(long sent, int steps, long ranMs)
    {
        _bench.Pass(Duration.FromSeconds(40));
        var woken = Reported with
        {
            Requests = sent * steps,
            Iterations = new(Completed: sent),
            Dropped = 400 - sent,
            Ran = Duration.FromSeconds(40),
        };
        var outcome = new AttemptOutcome(AttemptState.Lost, "lease expired", null, woken, default);
        var late = new SlotOutcome(SlotState.Failed, "lost", [new WorkflowResult(0, 1, "w", outcome)]);

        _bench.Receive(GateBench.East, new Message.SlotFinished(_key, late));

        var kept = Status.Slots[0].Outcome!.Workflows[0].Stats;
        Assert.Equal((sent * steps, 2, ranMs), (kept.Requests, kept.Dropped, kept.Ran.Milliseconds));
    }

    [Theory]
    [InlineData("any words", CancelCause.PartMoves, true)]
    [InlineData("any words", CancelCause.NoGate, true)]
    [InlineData("an operator stopped the load", CancelCause.Other, false)]
    [InlineData("the load has ended: west could not run its part of the load", CancelCause.Other, false)]
    // Older managers send only these sentences.
    [InlineData("east coast could not run its part of the load", CancelCause.Other, true)]
    [InlineData(
        "east stopped the load, because it reached no gate within the time of stopWithoutGate",
        CancelCause.Other, true)]
    public void The_cause_of_a_stop_decides_whether_the_part_moves(
        string reason, CancelCause cause, bool moves)
    {
        ReceiveAsBytes(new SlotOutcome(SlotState.Cancelled, reason, []) { Cause = cause });

        Assert.Equal(moves, Status.Slots[^1].Moved is not null);
    }

    [Theory]
    [InlineData("exit code 1", false, true)]
    [InlineData("exit code 1", true, false)]
    [InlineData("exit code 1; no retries left", false, false)]
    public void A_workflow_without_retries_keeps_its_part_in_place(
        string reason, bool isExhausted, bool moves)
    {
        var failed = new AttemptOutcome(AttemptState.Failed, reason, 1, Reported, default)
        {
            IsExhausted = isExhausted,
        };
        var stopped = new SlotOutcome(SlotState.Cancelled, "", [new(0, 1, "w", failed)]);

        ReceiveAsBytes(stopped with { Cause = CancelCause.NoGate });

        Assert.Equal(moves, Status.Slots[^1].Moved is not null);
    }

    [Fact]
    public void The_report_names_a_move_and_keeps_the_share_of_the_lost_datacenter()
    {
        _bench.Pass(Duration.FromSeconds(40));

        Assert.Contains("east was lost, and west took its part over", JobReport.Of(Status).Notes);
        Assert.False(ShareJson.Of(Status, Status.Slots[0])!.IsUnreported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_moved_part_leaves_out_only_the_ended_workflows_that_have_completed(bool isDone)
    {
        var ended = new WorkflowProgress(0, WorkflowPhase.Ended, "w", Reported) { Attempt = 1 };
        var progress = ended with { HasCompleted = isDone };
        var told = new Message.SlotProgressed(_key, new BootId(1), 2, [progress]);
        _bench.Receive(GateBench.East, told);

        _bench.Pass(Duration.FromSeconds(40));

        Assert.Equal(isDone, Status.Slots[^1].Moved?.Workflows[0].IsDone == true);
    }

    [Fact]
    public void A_part_that_has_moved_is_no_longer_bound_to_the_datacenters_with_a_share()
    {
        var bench = new GateBench(GateBench.OneManagerEach, GateConfig.Default);
        var shared = TestJob.ReadValid("""
            { "name": "j", "datacenters": { "shares": { "east": 100 }, "onLoss": "move" },
              "workflows": [{ "name": "w", "kind": "http", "duration": "600s", "rate": 10,
                              "http": { "url": "http://h/" } }] }
            """);
        var key = bench.Run(shared);
        var stopped = new SlotOutcome(SlotState.Cancelled, "", []) { Cause = CancelCause.PartMoves };
        bench.Heartbeat("west", GateBench.West);
        bench.Receive(GateBench.East, new Message.SlotFinished(key, stopped));

        foreach (var manager in new[] { GateBench.West, GateBench.East })
        {
            bench.Receive(manager, new Message.SlotRefused(bench.Reserve(key.Job, 1, manager), "no workers"));
            bench.Pass(Duration.FromSeconds(5));
        }

        var moved = bench.Job(key.Job).Slots[1];
        Assert.Equal(("west", 3), (moved.Datacenter, moved.Epoch));
    }

    private void ReceiveAsBytes(SlotOutcome outcome)
    {
        var writer = new FieldWriter();
        SlotOutcome.Write(writer, outcome);
        var reader = new FieldReader(writer.Written);
        _bench.Receive(GateBench.East, new Message.SlotFinished(_key, SlotOutcome.Read(ref reader)!));
    }
}
