using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Tests.Sim.Transcripts;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;
using Workload = Hyperscale.Det.Sim.Cluster.Processes.SimProcess;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A long load through lost workers, stopped workers and lost gates. All checkers watch.</summary>
[Slow]
public sealed class SoakTests
{
    private const string First = "dc-a/worker-1";
    private const string Second = "dc-a/worker-2";

    [Fact]
    public void A_load_goes_on_where_its_lost_worker_last_reported()
    {
        var (job, attempts) = Run(Soak(WorkflowKind.Http), Crash(50, First, downFor: 200));

        Assert.Equal(JobState.Completed, job.State);
        IsBetween(attempts[1].Workflow.Duration, Seconds(50), Seconds(52));
        var report = JobReport.Of(job);
        IsBetween(report.Totals.Stats.Ran, Seconds(100), Seconds(101));
        IsBetween(Assert.Single(report.Runs[0].Earlier).Gap, Seconds(11), Seconds(15));
        Assert.Contains("went on where its load had stopped", report.Notes[0]);
        Assert.Contains("of load are unknown", report.Notes[1]);
        IsBetween(report.Runs[0].Unknown, Seconds(11), Seconds(14));
    }

    [Fact]
    public void A_command_starts_again()
    {
        var (job, attempts) = Run(Soak(WorkflowKind.Exec), Crash(50, First, downFor: 200));

        Assert.Equal(JobState.Completed, job.State);
        Assert.Equal([Seconds(100), Seconds(100)], attempts.Select(attempt => attempt.Workflow.Duration));
    }

    [Fact]
    public void Eight_handovers_need_no_retry_and_leave_the_only_one_for_a_crash()
    {
        var stops = Enumerable.Range(0, 8).Select(i => (PlannedFault)new PlannedFault.Stop(
            At(5 + (i * 8)), i % 2 == 0 ? First : Second, Within: Seconds(5), Restart: Seconds(2)));

        var (job, attempts) = Run(
            Soak(WorkflowKind.Http) with { RetryBudget = 1 }, [.. stops, Crash(80, First, downFor: 200)]);

        Assert.Equal(JobState.Completed, job.State);
        Assert.Equal(10, attempts.Count);
        Assert.Equal(1, job.Slots[0].Outcome!.RetriesGranted);
        IsBetween(JobReport.Of(job).Totals.Stats.Ran, Seconds(100), Seconds(101));
    }

    [Fact]
    public void Another_worker_has_the_load_within_two_seconds_even_without_a_retry_budget()
    {
        var (job, attempts) = Run(
            Soak(WorkflowKind.Http) with { RetryBudget = 0 },
            new PlannedFault.Stop(At(30), First, Within: Seconds(5), Restart: Seconds(200)));

        Assert.Equal(JobState.Completed, job.State);
        IsBetween(attempts[1].StartedAt - Instant.Zero, At(30), At(32));
        Assert.Equal(attempts.Sum(attempt => attempt.Load.Requests), JobReport.Of(job).Totals.Requests);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Load_stops_without_a_gate_also_if_the_leading_manager_changes(bool managerCrashes)
    {
        var cut = new PlannedFault.Partition(
            At(10), At(70), ["gate-1"], ["dc-a/manager-1", "dc-a/manager-2", "dc-a/manager-3"],
            OneWay: false);

        var (job, attempts) = Run(
            Soak(WorkflowKind.Http), Seconds(20),
            managerCrashes ? [cut, Crash(20, "dc-a/manager-1", downFor: 200)] : [cut]);

        IsBetween(Assert.Single(attempts).EndedAt - Instant.Zero, At(25), At(33));
        Assert.Equal(JobState.Failed, job.State);
        Assert.Contains("reached no gate", job.Reason);
    }

    [Fact]
    public void A_shorter_loss_of_the_gates_stops_nothing()
    {
        var (job, _) = Run(Soak(WorkflowKind.Http), Seconds(20), [Crash(10, "gate-1", downFor: 5)]);

        Assert.Equal(JobState.Completed, job.State);
    }

    private static void IsBetween(Duration actual, Duration least, Duration most) =>
        Assert.InRange(actual.Milliseconds, least.Milliseconds, most.Milliseconds);

    private static PlannedJob Soak(WorkflowKind kind) =>
        Job("soak", 100) with { Workflows = [Workflow(100) with { Kind = kind }] };

    private static (JobStatus, IReadOnlyList<Workload>) Run(PlannedJob job, params PlannedFault[] faults) =>
        Run(job, null, faults);

    private static (JobStatus, IReadOnlyList<Workload>) Run(
        PlannedJob job, Duration? stopWithoutGate, PlannedFault[] faults)
    {
        var plan = One.With(gate => gate with
        {
            Capacity = gate.Capacity with { JobStopWithoutGate = stopWithoutGate },
        });
        var world = new World(plan with
        {
            Topology = new PlanTopology(1, 1, [new PlanDatacenter("dc-a", 3, [2, 2])], Clients: 1),
            Operations = [new PlannedOperation.Submit(At(0), Client: 0, job, Watches: true)],
            Faults = faults,
            FaultsEnd = At(120),
        }, AllCheckers.Create());
        world.Run();
        var ledger = ((GateNode)world.HostOf("gate-1").Node!).Ledger;
        var ended = Assert.Single(ledger.All);
        var slots = ended.Slots.Select(slot =>
            new SlotStatus(slot.Slot, slot.Datacenter, SlotPhase.Reported, "", slot.Outcome, []));
        return (
            new JobStatus(
                ended.Id, ended.Spec, ended.State, ended.Reason, 0, ended.Submitted, null, [.. slots]),
            world.Processes.Of(ended.Id, "dc-a"));
    }
}
