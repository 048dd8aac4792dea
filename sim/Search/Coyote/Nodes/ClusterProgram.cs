using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A small cluster of real nodes, its jobs, and what may go wrong in it. A seed draws its
/// settings.</summary>
/// <param name="Managers">How many each datacenter has.</param>
internal sealed record ClusterProgram(
    string Name, int Gates, IReadOnlyList<int> Managers, IReadOnlyList<Fault> Faults) : TestProgram(Name)
{
    /// <summary>The cluster has its leaders by then, and all jobs are submitted.</summary>
    public static readonly Duration Formed = Duration.FromMilliseconds(1200);

    private static readonly Duration Second = Duration.FromSeconds(1);

    public int LedgerGroups { get; init; } = 1;

    /// <summary>The cores of each worker of a datacenter.</summary>
    public IReadOnlyList<int> Workers { get; init; } = [2];

    public int Jobs { get; init; } = 1;

    /// <summary>Whether each job needs only one of the datacenters.</summary>
    public bool IsRouted { get; init; }

    /// <summary>The most workflows of a job. Each needs one core.</summary>
    public int WorkflowsMax { get; init; } = 1;

    /// <summary>How long each workflow runs.</summary>
    public Duration Work { get; init; } = Second / 5;

    public int FailPerThousand { get; init; }

    public int RunawayPerThousand { get; init; }

    public bool HasKeys { get; init; } = true;

    /// <summary>Whether all keys are of one client, and expire a second after their job.</summary>
    public bool HasShortKeys { get; init; }

    /// <summary>Whether a repeat is told at once that its key is pending, instead of waiting.</summary>
    public bool AnswersPending { get; init; }

    public bool IsBestEffort { get; init; }

    public bool HasOnceSteps { get; init; }

    /// <summary>Whether the datacenters share a total that outlasts a move.</summary>
    public bool HasTotal { get; init; }

    /// <summary>What every schedule orders.</summary>
    public Ordered Orders { get; init; }

    /// <summary>How long a fault lasts, in milliseconds. The usual ones are shorter than a round of
    /// heartbeats, shorter than a suspicion, and longer.</summary>
    public IReadOnlyList<int> Outages { get; init; } = [20, 20, 500, 500, 5000];

    /// <summary>Each has its own actor.</summary>
    public IReadOnlyList<Request> Requests { get; init; } = [];

    /// <summary>Whom the faults of nodes may hit.</summary>
    public IReadOnlyList<NodeRole> Victims { get; init; } =
        [NodeRole.Gate, NodeRole.Manager, NodeRole.Worker];

    /// <summary>No checker judges a cluster with a planted bug.</summary>
    public MessageBug? Bug { get; init; }

    public override ActorWorld Create(Stage stage) => new ClusterActors(this, stage);

    /// <summary>A world that tells Coyote's monitors what happens.</summary>
    public World CreateWorld(Plan plan, IEnumerable<Checker> rules, Stage stage)
    {
        var (watcher, told) = (new PromiseWatcher(stage.Rules.Promises!), new ToldEvents());
        if (Bug is not null) rules = rules.Where(rule => rule.Name == OnlyJudge).Prepend(told);
        return new World(plan, [watcher, .. rules], trace: stage.Rules.Watcher?.Cluster)
        {
            // Every gate is a replica.
            Topology = WorldNames.Configured(plan.Topology) with { ReplicasPerGroup = Math.Max(3, Gates) },
            Distort = Bug is { } bug ? (host, input) => bug.Distort(host, input, told.By(host)) : null,
        };
    }

    public Plan PlanOf(ulong seed)
    {
        var datacenters =
            Managers.Select((count, i) => new PlanDatacenter($"dc-{(char)('a' + i)}", count, Workers));
        var rng = Rng.Stream(seed, "jobs");
        return new Plan(
            Plan.FormatVersion, seed, Name,
            new PlanTopology(Gates, LedgerGroups, [.. datacenters], Clients: 2),
            OptionsOf(seed), FaultsEnd: Second * 120, SettleWithin: Second * 600, Faults: [],
            [.. Enumerable.Range(0, Jobs).Select(job => Submission(seed, job, rng))], Overrides: []);
    }

    private PlanOptions OptionsOf(ulong seed)
    {
        var drawn = OptionsGenerator.WithSmallSizes(
            seed, OptionsGenerator.Generate(seed, new Dictionary<FaultFamily, int>()));
        var moment = WaitingEvents.Hop / 10;
        // Any message or sync can be late, so no checker may expect a quiet cluster.
        FaultFamily[] always =
        [
            FaultFamily.Workload, FaultFamily.Hedge, FaultFamily.Partition, FaultFamily.DiskStall,
            FaultFamily.Latency,
        ];
        var keys = drawn.Gate.Idempotency;
        if (HasShortKeys) keys = keys with { CommittedTtl = Second, CleanupInterval = Second / 2 };
        if (AnswersPending) keys = keys with { WaitForPending = false };
        return drawn with
        {
            Gate = drawn.Gate with { Idempotency = keys },
            Families = [.. always.Union(Faults.Select(fault => fault.Family))],
            Network =
                drawn.Network with { LocalLatency = moment, WanLatencyMin = moment, WanLatencyMax = moment },
            Disk = drawn.Disk with { SyncMin = moment, TailDoublings = 0, SegmentBytes = 16 * 1024 },
            Host = drawn.Host with
            {
                BootTime = WaitingEvents.Hop * 5,
                BatchCost = Duration.Zero,
                LookInterval = Orders > Ordered.Work ? Second : null,
            },
            Workload = drawn.Workload with
            {
                FailPerThousand = FailPerThousand,
                RunawayPerThousand = RunawayPerThousand,
                RequestsPerSecondMax = 50,
                HasLoadMachines = HasTotal,
            },
        };
    }

    private PlannedOperation.Submit Submission(ulong seed, int number, Rng rng)
    {
        var count = IsRouted ? 1 : Managers.Count;
        var workflows = Enumerable.Range(0, (int)rng.Between(1, WorkflowsMax))
            .Select(i => new PlannedWorkflow(
                WorkflowKind.Http, Cores: 1, Work, Second, i > 0 && rng.Chance(1, 2) ? [i - 1] : []));
        var effort = new BestEffortSpec(true, 1, rng.Between(Second / 5, Second * 2), rng.Chance(1, 2));
        var job = new PlannedJob(
            $"job-{number}", count, Preferred: [], Only: [], RetryBudget: (int)rng.Between(1, 3),
            RetryBudgetPerWorkflow: 2, IsBestEffort ? effort : null, [.. workflows]);
        if (HasOnceSteps) job = job with { Before = Second / 10, After = Second / 10 };
        if (HasTotal) job = job with { Written = TotalPlans.Smallest(count) };
        var hasSequence = rng.Chance(1, 2) || HasShortKeys;
        var key = hasSequence ? IdempotencyKey.Of("client-1", number + 1, seed).Text : $"key {number}";
        return new PlannedOperation.Submit(
            Formed, Client: number % 2, job, Watches: true, HasKeys ? key : null);
    }
}
