using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>A slot that waits for cores is only reserved, and goes where there are some.</summary>
public sealed class GateMovingTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly NodeId West = GateBench.West;
    private static readonly Duration Minute = Duration.FromMinutes(1);

    private readonly GateBench _bench = new(GateBench.OneManagerEach);

    [Fact]
    public void A_waiting_slot_is_not_started_and_goes_to_the_datacenter_that_has_cores()
    {
        var key = Waiting(Specs.Job());
        Assert.Equal(SlotStage.Assigned, _bench.Job(key.Job).Slots[0].Stage);
        _bench.Forget();

        Report("west", West, free: 1);

        var slot = _bench.Job(key.Job).Slots[0];
        Assert.Equal(("west", 2), (slot.Datacenter, slot.Epoch));
        Assert.Contains(_bench.Sent, sent => sent.To == East && sent.Message is Message.CancelSlot);
        _bench.Reserve(key.Job, 0, West);
    }

    [Fact]
    public void The_oldest_go_first_and_only_as_many_as_fit()
    {
        SlotKey[] keys = [Waiting(Specs.Job()), Waiting(Specs.Job()), Waiting(Specs.Job())];

        Report("west", West, free: 2);

        Assert.Equal(
            ["west", "west", "east"], keys.Select(key => _bench.Job(key.Job).Slots[0].Datacenter));
    }

    [Theory]
    [InlineData(1, "west")]
    [InlineData(0, "east")]
    [InlineData(-1, "east")]
    public void Cores_that_are_kept_for_a_later_job_are_free_for_an_earlier_one(long later, string expected)
    {
        var key = Waiting(Specs.Job());
        var submitted = _bench.Job(key.Job).Submitted.UnixMilliseconds;
        var held = new CoresHeld(1, new WallTime(submitted + later)) { Idle = CoresByWorker.Of([1]) };

        _bench.Heartbeat("west", West, coresFree: 0, held: held);

        Assert.Equal(expected, _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void Idle_cores_beside_a_queue_take_as_many_slots_as_fit()
    {
        SlotKey[] keys = [Waiting(Specs.Job()), Waiting(Specs.Job())];

        // The second report is too early to show the first move.
        for (var report = 0; report < 2; report++)
            _bench.Heartbeat("west", West, coresFree: 3, free: [1]);

        Assert.Equal(["west", "east"], keys.Select(key => _bench.Job(key.Job).Slots[0].Datacenter));
    }

    [Theory]
    [InlineData(2, "west")]
    [InlineData(1, "east")]
    public void A_slot_moves_only_to_workers_that_fit_its_later_workflows(int largest, string expected)
    {
        var first = Specs.Job().Workflows[0];
        var later = first with { Name = "later", Cores = 2, DependsOn = [0] };
        var key = Waiting(Specs.Job() with { Workflows = [first, later] });

        _bench.Heartbeat("west", West, largest: largest);

        Assert.Equal(expected, _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Theory]
    [InlineData(2, 2, "west")]
    [InlineData(4, 0, "west")]
    [InlineData(3, 1, "east")]
    public void A_slot_moves_only_to_where_its_first_workflows_fit_together(int one, int other, string to)
    {
        var first = Specs.Job(cores: 2).Workflows[0];
        var key = Waiting(Specs.Job() with { Workflows = [first, first with { Name = "second" }] });

        _bench.Heartbeat("west", West, free: [one, other]);

        Assert.Equal(to, _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_job_that_came_just_before_the_workers_soon_gets_them()
    {
        var key = Waiting(Specs.Job(only: ["east"]));
        _bench.Heartbeat("east", East, workers: 0, coresFree: 0, largest: 0);
        _bench.Receive(East, new Message.SlotRefused(key, "no workers"));
        Report("east", East, free: 1);

        _bench.Pass(Duration.FromSeconds(2));

        Assert.Equal(2, _bench.Job(key.Job).Slots[0].Epoch);
    }

    [Fact]
    public void A_datacenter_that_refused_a_slot_gets_it_once_it_has_cores()
    {
        var key = Waiting(Specs.Job());
        _bench.Receive(East, new Message.SlotRefused(key, "no workers"));
        _bench.Pass(Duration.FromSeconds(1));
        var west = _bench.Reserve(key.Job, 0, West);
        _bench.Receive(West, new Message.SlotReserved(west, Minute));

        _bench.Pass(Duration.FromSeconds(1));
        Report("east", East, free: 1);

        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void Cores_on_many_workers_are_no_room_for_one_large_workflow()
    {
        var key = Waiting(Specs.Job(cores: 4));

        _bench.Heartbeat("west", West, coresFree: 4, free: [2]);
        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);

        _bench.Heartbeat("west", West, coresFree: 4, free: [4]);
        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void Cores_on_one_worker_are_no_room_for_several_parts()
    {
        var spec = Specs.Job();
        var key = Waiting(spec with { Workflows = WorkflowParts.Spread(spec.Workflows, [2]) });

        _bench.Heartbeat("west", West, workers: 2, coresFree: 4, free: [4, 0]);
        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);

        _bench.Heartbeat("west", West, workers: 2, coresFree: 4, free: [3, 1]);
        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void Cores_that_a_new_primary_gave_away_are_believed_to_be_gone()
    {
        var key = Waiting(Specs.Job(count: 2));
        _bench.Receive(East, new Message.SlotReserved(key, Duration.Zero));

        _bench.Receive(East, new Message.SlotHeld(key, new BootId(2), 1) { Cores = new CoreWait(Minute, 3) });
        _bench.Receive(West, new Message.SlotReserved(_bench.Reserve(key.Job, 1, West), Duration.Zero));

        Assert.All(_bench.Job(key.Job).Slots, slot => Assert.Equal(SlotStage.Assigned, slot.Stage));
    }

    [Fact]
    public void A_job_that_waits_for_a_datacenter_without_workers_keeps_no_cores_elsewhere()
    {
        var key = Waiting(Specs.Job(count: 2));
        _bench.Heartbeat("east", East);
        Assert.False(Wanted().IsStuck);

        _bench.Heartbeat("west", West, workers: 0, coresFree: 0, largest: 0);
        Assert.True(Wanted().IsStuck);

        Message.SlotWanted Wanted()
        {
            _bench.Receive(East, new Message.SlotHeld(key, new BootId(1), 1));
            return _bench.Sent.Select(sent => sent.Message).OfType<Message.SlotWanted>().Last();
        }
    }

    [Fact]
    public void After_a_lost_race_only_a_newer_report_moves_a_slot_again()
    {
        var key = Waiting(Specs.Job());
        Report("east", East, free: 3);
        Report("west", West, free: 1);
        var west = key with { Epoch = 2 };
        _bench.Receive(West, new Message.SlotReserved(west, Minute));
        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);

        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
        Report("east", East, free: 4);
        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void Slots_leave_a_datacenter_without_workers_even_for_one_that_is_full()
    {
        var key = Waiting(Specs.Job());
        Report("west", West, free: 0);
        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);

        _bench.Heartbeat("east", East, workers: 0, coresFree: 0, largest: 0);

        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Theory]
    [InlineData(1, false, 4, "west")]
    [InlineData(1, false, 0, "east")]
    [InlineData(2, false, 4, "east")]
    [InlineData(1, true, 4, "east")]
    public void Without_spillover_a_slot_leaves_drained_workers_for_free_cores(
        int workers, bool isManager, int free, string expected)
    {
        var bench = new GateBench(config: WithoutSpillover);
        var key = bench.Reserve(bench.Submit(Specs.Job(preferred: ["east"])), 0, East);
        bench.Receive(East, new Message.SlotReserved(key, Minute));
        bench.Heartbeat("west", West, coresFree: free);

        bench.Heartbeat("east", East, workers, coresFree: 0, draining: isManager ? East : NodeId.Of("w"));

        Assert.Equal(expected, bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_job_stays_in_a_datacenter_that_it_prefers_until_leaving_is_worth_it()
    {
        // Its free core is kept for an older job, which a new job would not know either.
        Report("east", East, free: 1);
        var key = Waiting(Specs.Job(preferred: ["east"]), Duration.FromSeconds(20));
        Report("west", West, free: 1);
        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);

        // Waited and expected together are more than the operator lets a job wait.
        for (var question = 1; question <= 7; question++)
        {
            _bench.Pass(Duration.FromSeconds(9));
            _bench.Receive(East, new Message.SlotHeld(key, new BootId(1), question));
            Report("east", East, free: 1);
        }

        Report("west", West, free: 1);
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_job_with_a_short_wait_stays_in_its_preferred_datacenter_although_a_new_one_leaves()
    {
        Report("east", East, free: 0);
        var key = Waiting(Specs.Job(preferred: ["east"]), Duration.FromSeconds(20));

        Report("west", West, free: 2);

        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);
        Assert.Equal("west", _bench.Job(_bench.Submit(Specs.Job(preferred: ["east"]))).Slots[0].Datacenter);
    }

    [Fact]
    public void Without_spillover_a_slot_leaves_only_a_datacenter_without_workers()
    {
        var bench = new GateBench(config: WithoutSpillover);
        var key = bench.Reserve(bench.Submit(Specs.Job()), 0, East);
        bench.Receive(East, new Message.SlotReserved(key, Minute));
        bench.Heartbeat("west", West);
        Assert.Equal("east", bench.Job(key.Job).Slots[0].Datacenter);

        bench.Heartbeat("east", East, workers: 0, coresFree: 0, largest: 0);
        Assert.Equal("west", bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_datacenter_that_fell_silent_does_not_keep_what_waits_in_it()
    {
        var key = Waiting(Specs.Job());
        _bench.Pass(Duration.FromSeconds(10));
        Report("west", West, free: 0);
        _bench.Pass(Duration.FromSeconds(10));

        Assert.Equal("west", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_started_slot_stays_where_it_was_started()
    {
        var key = _bench.Run(Specs.Job());
        _bench.Heartbeat("west", West);
        _bench.Heartbeat("east", East, workers: 0, coresFree: 0, largest: 0);
        _bench.Pass(Duration.FromSeconds(60));

        Assert.Equal("east", _bench.Job(key.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void A_datacenter_that_is_back_is_asked_at_once()
    {
        var bench = new GateBench(GateBench.OneManagerEach);
        bench.Queue(Specs.Job(only: ["east"]));
        bench.Pass(Duration.FromSeconds(60));
        bench.Forget();

        bench.Heartbeat("east", East);

        Assert.Single(bench.Sent, sent => sent.Message is Message.ReserveSlot);
    }

    [Fact]
    public void The_disk_is_not_blamed_while_the_next_assignment_is_written()
    {
        var key = Waiting(Specs.Job());
        _bench.IsDiskFast = false;

        _bench.Receive(East, new Message.SlotRefused(key, "no workers"));
        _bench.PersistOne();

        var slot = _bench.Status(key.Job).Slots[0];
        Assert.Equal(SlotStage.Unassigned, _bench.Job(key.Job).Slots[0].Stage);
        Assert.DoesNotContain("disk", slot.Reason, StringComparison.Ordinal);
    }

    private static GateConfig WithoutSpillover => GateBench.WithoutRetries with
    {
        Capacity = CapacityConfig.Default with { IsSpilloverEnabled = false },
    };

    private void Report(string datacenter, NodeId manager, int free) =>
        _bench.Heartbeat(datacenter, manager, coresFree: free);

    private SlotKey Waiting(JobSpec spec, Duration? wait = null)
    {
        var key = _bench.Reserve(_bench.Submit(spec), 0, East);
        _bench.Receive(East, new Message.SlotReserved(key, wait ?? Minute));
        return key;
    }
}
