using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>A small cluster, its jobs, and what may go wrong in it. A seed draws its settings.</summary>
/// <param name="Managers">How many each datacenter has. Each also has one worker.</param>
internal sealed record ClusterSetup(
    string Name, int Gates, IReadOnlyList<int> Managers, IReadOnlyList<Fault> Faults)
{
    /// <summary>The cluster has its leaders by then, and the first job comes.</summary>
    public static readonly Duration Formed = Duration.FromMilliseconds(1200);

    private static readonly Duration Second = Duration.FromSeconds(1);

    public int Jobs { get; init; } = 1;

    /// <summary>The most workflows of a job. All run in every datacenter.</summary>
    public int WorkflowsMax { get; init; } = 1;

    public int FailPerThousand { get; init; }

    public bool HasKeys { get; init; } = true;

    public bool IsBestEffort { get; init; }

    public bool HasOnceSteps { get; init; }

    /// <summary>Whether the datacenters share a total that outlasts a move.</summary>
    public bool HasTotal { get; init; }

    /// <summary>Whether faults also strike at gossip and at the heartbeats of managers.</summary>
    public bool WatchesGossip { get; init; }

    /// <summary>Whom the faults of nodes may hit.</summary>
    public IReadOnlyList<NodeRole> Victims { get; init; } =
        [NodeRole.Gate, NodeRole.Manager, NodeRole.Worker];

    public SmallProfile Worlds(PlantedBug? bug = null) => new(
        bug is null ? Name : $"{Name}, {bug.Name}", Name, Counted: [],
        (seed, rules) => new ClusterWorld(this, seed, rules, bug));

    public Plan PlanOf(ulong seed)
    {
        var datacenters =
            Managers.Select((count, i) => new PlanDatacenter($"dc-{(char)('a' + i)}", count, [2]));
        var rng = Rng.Stream(seed, "jobs");
        return new Plan(
            Plan.FormatVersion, seed, Name, new PlanTopology(Gates, 1, [.. datacenters], Clients: 1),
            OptionsOf(seed), FaultsEnd: Second * 120, SettleWithin: Second * 600, Faults: [],
            [.. Enumerable.Range(0, Jobs).Select(job => Submission(seed, job, rng))], Overrides: []);
    }

    private PlanOptions OptionsOf(ulong seed)
    {
        var drawn = OptionsGenerator.WithSmallSizes(
            seed, OptionsGenerator.Generate(seed, new Dictionary<FaultFamily, int>()));
        var moment = Duration.FromMilliseconds(5);
        return drawn with
        {
            Families = [FaultFamily.Workload, .. Faults.Select(fault => fault.Family).Distinct()],
            Network = drawn.Network with { WanLatencyMax = moment },
            Disk = drawn.Disk with { SegmentBytes = 16 * 1024 },
            Host = drawn.Host with { BootTime = moment, LookInterval = WatchesGossip ? Second : null },
            Workload = drawn.Workload with
            {
                FailPerThousand = FailPerThousand,
                RequestsPerSecondMax = 50,
                HasLoadMachines = HasTotal,
            },
        };
    }

    private PlannedOperation.Submit Submission(ulong seed, int number, Rng rng)
    {
        var count = Managers.Count;
        var workflows = Enumerable.Range(0, (int)rng.Between(1, WorkflowsMax))
            .Select(i => new PlannedWorkflow(
                WorkflowKind.Http, Cores: 1, Second / 5, Second, i > 0 && rng.Chance(1, 2) ? [i - 1] : []));
        var effort = new BestEffortSpec(true, 1, rng.Between(Second / 5, Second * 2), rng.Chance(1, 2));
        var job = new PlannedJob(
            $"job-{number}", count, Preferred: [], Only: [], RetryBudget: (int)rng.Between(1, 3),
            RetryBudgetPerWorkflow: 2, IsBestEffort ? effort : null, [.. workflows]);
        if (HasOnceSteps) job = job with { Before = Second / 10, After = Second / 10 };
        if (HasTotal) job = job with { Written = TotalPlans.Smallest(count) };
        var key = rng.Chance(1, 2) ? $"key {number}" : IdempotencyKey.Of("client-1", number, seed).Text;
        var at = Formed + (rng.Between(Duration.Zero, Second / 2) * number);
        return new PlannedOperation.Submit(at, Client: 0, job, Watches: true, HasKeys ? key : null);
    }
}
