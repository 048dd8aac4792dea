using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A few real nodes, without latencies. A seed draws their settings.</summary>
/// <param name="Managers">How many each datacenter has.</param>
internal sealed record SmallCluster(int Gates, IReadOnlyList<int> Managers)
{
    /// <summary>The cluster has its leaders by then.</summary>
    public static readonly Duration Formed = Duration.FromMilliseconds(1200);

    private static readonly Duration Second = Duration.FromSeconds(1);

    public int LedgerGroups { get; init; } = 1;

    /// <summary>The cores of each worker of a datacenter.</summary>
    public IReadOnlyList<int> Workers { get; init; } = [2];

    /// <summary>How many attempts fail by themselves. The seed says which.</summary>
    public int FailPerThousand { get; init; }

    /// <summary>A world that tells Coyote's monitors what happens.</summary>
    /// <param name="program">No other rule judges a planted bug than the one that must find it.</param>
    public static World CreateWorld(
        Plan plan, IEnumerable<Checker> rules, ClusterProgram program, Stage stage)
    {
        var (promises, told) = (stage.Rules.Promises!, new ToldEvents());
        var bug = program.Bug;
        if (bug is not null) rules = rules.Where(rule => rule.Name == program.OnlyJudge).Prepend(told);
        Checker[] watchers = [new PromiseWatcher(promises), new RetryWatcher(promises)];
        var topology = WorldNames.Configured(plan.Topology);
        return new World(plan, [.. watchers, .. rules], trace: stage.Rules.Watcher?.Cluster)
        {
            // Every gate is a replica.
            Topology = topology with { ReplicasPerGroup = Math.Max(3, plan.Topology.Gates) },
            Distort = bug is null ? null : (host, input) => bug.Distort(host, input, told.By(host)),
        };
    }

    public Plan CreatePlan(ulong seed, string name, IReadOnlyList<PlannedOperation> operations)
    {
        var datacenters = Managers.Select(
            (count, index) => new PlanDatacenter($"dc-{(char)('a' + index)}", count, Workers));
        var topology = new PlanTopology(Gates, LedgerGroups, [.. datacenters], Clients: 2);
        return new Plan(
            Plan.FormatVersion, seed, name, topology, DrawOptions(seed), FaultsEnd: Second * 120,
            SettleWithin: Second * 600, Faults: [], operations, Overrides: []);
    }

    private PlanOptions DrawOptions(ulong seed)
    {
        var drawn = OptionsGenerator.WithSmallSizes(
            seed, OptionsGenerator.Generate(seed, new Dictionary<FaultFamily, int>()));
        var moment = WaitingEvents.Hop / 10;
        return drawn with
        {
            // The job file alone has the budgets.
            Gate = drawn.Gate with { RetryBudget = GateConfig.Default.RetryBudget },
            Network =
                drawn.Network with { LocalLatency = moment, WanLatencyMin = moment, WanLatencyMax = moment },
            Disk = drawn.Disk with { SyncMin = moment, TailDoublings = 0, SegmentBytes = 16 * 1024 },
            Host = drawn.Host with { BootTime = WaitingEvents.Hop * 5, BatchCost = Duration.Zero },
            Workload = drawn.Workload with { FailPerThousand = FailPerThousand, RequestsPerSecondMax = 50 },
        };
    }
}
