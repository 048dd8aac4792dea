using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Cluster.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

[Slow]
public sealed class NodeFaultTests
{
    [Theory]
    [InlineData(CrashPoint.AfterAppend)]
    [InlineData(CrashPoint.AfterSync)]
    [InlineData(CrashPoint.AfterSend)]
    [InlineData(CrashPoint.AfterApply)]
    [InlineData(CrashPoint.AfterRename)]
    public void A_node_crashes_at_each_point(CrashPoint point)
    {
        var plan = PlanOf(new PlannedFault.Crash(Second * 3, Gate, point, CrashExtent.Machine, Second));
        var disk = CalmPlan.Disk with { SegmentBytes = 16 * 1024 };

        var world = Run(plan with { Options = plan.Options with { Disk = disk } });

        Assert.Equal(1, world.Coverage.Count(FaultFamily.Crash));
    }

    [Theory]
    [InlineData(DiskLossKind.Log)]
    [InlineData(DiskLossKind.ViewRecord)]
    [InlineData(DiskLossKind.Sector)]
    [InlineData(DiskLossKind.PhantomWrite)]
    [InlineData(DiskLossKind.MisdirectedWrite)]
    [InlineData(DiskLossKind.MisdirectedRead)]
    public void A_start_notices_damage_to_the_log_and_the_node_is_restored(DiskLossKind kind)
    {
        var world = Run(PlanOf(new PlannedFault.DiskLoss(Second * 8, Gate, kind, Second)));

        Assert.Equal(1, world.Coverage.Count(Probe.LifeBegun));
        Assert.Equal(1, world.Coverage.Count(Probe.LostDiskMadeGood));
    }

    [Fact]
    public void One_damaged_snapshot_loses_nothing()
    {
        var plan = PlanOf(new PlannedFault.DiskLoss(Second * 8, Gate, DiskLossKind.Snapshot, Second));
        var gate = GateConfig.Default with { SnapshotEveryRecords = 3 };

        var world = Run(plan with { Options = plan.Options with { Gate = gate } });

        Assert.Equal(1, world.Coverage.Count(FaultFamily.DiskLoss));
        Assert.Equal(0, world.Coverage.Count(Probe.LifeBegun));
    }

    [Fact]
    public void Peers_make_a_node_with_an_older_disk_begin_a_new_life()
    {
        var host = Run(PlanOf(
            new PlannedFault.DiskLoss(Second * 2, Gate, DiskLossKind.Everything, Second / 10),
            new PlannedFault.DiskLoss(Second * 10, Gate, DiskLossKind.OlderDisk, Second))).HostOf(Gate);

        Assert.True(((GateNode)host.Node!).Replicas.Single().Incarnation > host.LivesBeforeOlderDisk![0]);
    }

    [Fact]
    public void A_failed_write_leaves_a_torn_tail()
    {
        var world = Run(PlanOf(new PlannedFault.WriteError(Second * 3, Gate, Second)));

        Assert.Equal(1, world.Coverage.Count(Probe.TornTailCut));
    }

    [Fact]
    public void An_early_timer_ticks_before_the_deadline_and_at_it() => Assert.Equal(
        [900, 1000], TicksWith(new PlannedFault.EarlyTimers(default, Second * 9, Gate, Second / 10)));

    [Fact]
    public void A_late_timer_ticks_after_the_deadline() => Assert.Equal(
        [1100], TicksWith(new PlannedFault.LateTimers(default, Second * 9, Gate, Second / 10)));

    [Fact]
    public void A_clock_steps_over_a_deadline() => Assert.InRange(
        Assert.Single(TicksWith(new PlannedFault.ClockStep(Second / 2, Gate, Second * 7))), 7400, 7500);

    [Theory]
    [InlineData(CapacityLie.Stale, 2)]
    [InlineData(CapacityLie.Idle, 2)]
    [InlineData(CapacityLie.Full, 0)]
    public void Gates_hear_false_capacity_while_a_job_runs(CapacityLie lie, int free)
    {
        var inputs = new Inputs();
        var plan = PlanOf(new PlannedFault.FalseCapacity(Second * 4, Second * 99, Manager, lie));

        Run(plan with { Operations = [Submit(20)], FaultsEnd = Second * 30 }, inputs);

        var beats = inputs.Of<NodeInput.Received>(Second * 5, Second * 30)
            .Select(received => received.Message).OfType<Message.ManagerHeartbeat>();
        Assert.Equal([free], beats.Select(beat => beat.CoresFree).Distinct());
    }

    [Fact]
    public void A_straggler_takes_longer_and_a_poisoned_digest_reaches_its_worker()
    {
        var inputs = new Inputs();
        var plan = PlanOf(
            new PlannedFault.Straggler(default, Second * 11, Worker, Times: 4),
            new PlannedFault.PoisonedDigest(default, Second * 11, Worker, Second * 500));

        Run(plan, inputs);

        Assert.Single(inputs.Of<NodeInput.WorkloadExited>(Second * 7, Second * 11));
        var reported = inputs.Of<NodeInput.WorkloadReported>(default, Second * 11)[0];
        Assert.Equal(Second * 500, reported.Stats.Succeeded.Min);
    }

    [Fact]
    public void A_node_restarts_with_its_changed_settings()
    {
        var usual = GateConfig.Default;
        var keys = usual.Idempotency with { CommittedTtl = Second * 2, CleanupInterval = Second };
        var stop = new PlannedFault.Stop(Second, Gate, default, default)
        {
            Settings = new ChangedSettings(keys, usual.Capacity, usual.Routing),
        };
        var plan = CalmPlan.Smallest.With(stop) with
        {
            Operations = [Submit(3), new PlannedOperation.Repeat(Second * 50, 0, JobOf: 0, IsOther: false)],
        };
        var world = new World(plan, checkers: []);

        world.Run();

        // With the settings of the plan, the key would still be known.
        Assert.Equal(2, world.Clients.Accepted.Count);
    }

    private static IEnumerable<long> TicksWith(PlannedFault fault)
    {
        var world = new ScriptedWorld(CalmPlan.Smallest.With(fault));
        var due = Instant.Zero + Second;
        world.At(Gate).Deadline = now => now < due ? due : Instant.Never;
        world.RunFor(Second * 2);
        return world.At(Gate).Inputs.Where(one => one.Input is NodeInput.Tick)
            .Select(one => (one.At - Instant.Zero).Milliseconds);
    }

    private static World Run(Plan plan, params Checker[] watching)
    {
        var world = new World(plan, checkers: [.. AllCheckers.Create(), .. watching]);
        world.Run();
        return world;
    }

    private sealed class Inputs() : Checker("inputs", CheckerViews.Steps)
    {
        private readonly List<(Duration At, NodeInput Input)> _all = [];

        public override void OnStep(
            SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects) =>
            _all.Add((World.Now - Instant.Zero, input));

        public List<T> Of<T>(Duration from, Duration until) =>
            [.. _all.Where(one => one.At >= from && one.At < until).Select(one => one.Input).OfType<T>()];
    }
}
