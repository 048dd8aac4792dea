using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Tests.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Cluster.Disk;

/// <summary>Disks fill up under gates and managers, and are freed again.</summary>
[Slow]
public sealed class FullDiskTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private static PlannedJob Short(int number) => new(
        $"short-{number}", Datacenters: 1, Preferred: [], Only: [], RetryBudget: null,
        RetryBudgetPerWorkflow: null, BestEffort: null,
        [new PlannedWorkflow(WorkflowKind.Exec, Cores: 1, Second, Second, [])]);

    [Fact]
    public void The_others_carry_on_without_the_gate_whose_disk_is_full_and_it_comes_back()
    {
        var world = new World(Plan(Full("gate-1")), AllCheckers.Create());

        world.RunUntil(Instant.Zero + (Second * 44));
        Assert.NotNull(world.HostOf("gate-1").Log?.ShortSince);
        Assert.Empty(Gate(world, "gate-1").LedGroups);
        Assert.Equal(4, Gate(world, "gate-2").LedGroups.Count + Gate(world, "gate-3").LedGroups.Count);
        Assert.True(world.Clients.Accepted.Count >= 38, $"{world.Clients.Accepted.Count} jobs were accepted");

        world.RunUntil(Instant.Zero + (Second * 59));
        Assert.Equal(1, world.HostOf("gate-1").Life);
        Assert.True(world.HostOf("gate-1").IsWhole);
        Assert.Equal(Commits(world, "gate-2"), Commits(world, "gate-1"));
    }

    [Fact]
    public void Every_job_ends_though_the_disks_of_a_gate_and_a_manager_were_full()
    {
        var result = PlanRunner.Run(Plan(Full("gate-1"), Full("dc-a/manager-1")));

        Assert.Null(result.Failure);
        Assert.True(result.Coverage.Count(Probe.LogFoundRoom) >= 2);
    }

    [Fact]
    public void A_node_that_is_started_on_a_full_disk_takes_part_again_once_there_is_room()
    {
        var result = PlanRunner.Run(Plan(
            Full("gate-1"),
            new PlannedFault.Crash(
                Second * 25, "gate-1", CrashPoint.Anywhere, CrashExtent.Machine, Second)));

        Assert.Null(result.Failure);
    }

    [Fact]
    public void Where_no_quorum_has_room_jobs_wait_until_there_is()
    {
        var result = PlanRunner.Run(Plan(Full("gate-1"), Full("gate-2"), Full("gate-3")));

        Assert.Null(result.Failure);
        Assert.True(result.Coverage.Count(Probe.UnavailableToClient) > 0);
    }

    [Fact(Explicit = true)]
    public void A_gate_that_leads_on_though_its_disk_is_full_is_noticed()
    {
        var file = Path.Combine(AppContext.BaseDirectory, $"{nameof(FullDiskTests)}.json");
        File.WriteAllText(file, PlanFile.Write(Plan(Full("gate-1"))));
        var mutant = MutantShelf.Named("a-full-disk-is-not-told")!;

        var simulator = MutatedSimulator.Load(mutant, out _)!;
        Assert.Equal(1, simulator.Invoke(["replay", "--plan", file], mutant.Name));
    }

    [Fact]
    public void A_disk_that_is_taken_for_full_for_ever_is_noticed()
    {
        var bench = new CheckerBench(
            new DisksAgree(), CalmPlan.Smallest with { FaultsEnd = Second, SettleWithin = Second * 60 });
        bench.Nodes.At(CheckerBench.Gate).FullDisks.Add(NodeId.Of("gate-2"));
        bench.Run(20);
        bench.Checker.OnEnd();

        bench.Run(20);
        Assert.Contains("the disk of gate-2", bench.Breaks(bench.Checker.OnEnd), StringComparison.Ordinal);
    }

    private static PlannedFault.DiskFull Full(string node) => new(Second * 5, Second * 45, node);

    private static GateNode Gate(World world, string name) => (GateNode)world.HostOf(name).Node!;

    private static IEnumerable<long> Commits(World world, string name) =>
        Gate(world, name).Replicas.Select(replica => replica.Commit);

    private static Plan Plan(params PlannedFault[] faults) => CalmPlan.Smallest.With(faults) with
    {
        Topology = new PlanTopology(3, 4, [new PlanDatacenter("dc-a", 3, [4])], Clients: 1),
        Operations =
        [
            .. Enumerable.Range(2, 50)
                .Select(at => new PlannedOperation.Submit(Second * at, 0, Short(at), Watches: false)),
        ],
    };
}
