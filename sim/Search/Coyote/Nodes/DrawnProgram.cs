using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>What Coyote chooses from at the start of each schedule: the cluster, the jobs, their budgets, and
/// the attempts that fail.</summary>
/// <remarks>A value that a list repeats is more likely. A share is in per cent of the schedules or jobs.
/// </remarks>
internal sealed record DrawnProgram(string Name) : ClusterProgram(Name)
{
    private const int SeedsInBatch = 1024;

    // Of the schedules: every message comes twice.
    private const int ReplayShare = 30;

    private static readonly Duration Second = Duration.FromSeconds(1);

    public IReadOnlyList<int> Gates { get; init; } = [1, 3];

    /// <summary>Of several gates. Each group has its own leader.</summary>
    public IReadOnlyList<int> LedgerGroups { get; init; } = [1, 1, 3];

    /// <summary>How many each datacenter has.</summary>
    public IReadOnlyList<int[]> Managers { get; init; } = [[1], [3], [1, 1], [3, 1]];

    /// <summary>The cores of each worker of a datacenter.</summary>
    public IReadOnlyList<int[]> Workers { get; init; } = [[1], [2], [2], [1, 1], [2, 1]];

    public IReadOnlyList<int> Jobs { get; init; } = [1, 2, 2, 3];

    /// <summary>From the first job to another one. A late one meets the cluster in an outage.</summary>
    public IReadOnlyList<int> GapMilliseconds { get; init; } = [0, 30, 500, 2000, 5000];

    /// <summary>How long a workflow runs.</summary>
    public IReadOnlyList<int> WorkMilliseconds { get; init; } = [50, 200, 200, 200, 1500, 4000];

    public IReadOnlyList<int> FailPerThousand { get; init; } = [0, 300, 600, 1000];

    /// <summary>Of the jobs: it needs only one of the datacenters.</summary>
    public int RoutedShare { get; init; } = 30;

    /// <summary>Of the jobs with several datacenters.</summary>
    public int BestEffortShare { get; init; } = 30;

    /// <summary>Of the schedules: the datacenters share a total that outlasts a move.</summary>
    public int TotalShare { get; init; }

    /// <summary>Of the schedules: workloads leave their budgets.</summary>
    public int RunawayShare { get; init; }

    /// <summary>Of the schedules: all keys are of one client, are pending for two seconds at most, and
    /// expire a second after their job.</summary>
    public int ShortKeysShare { get; init; } = 10;

    /// <summary>Each has its own actor.</summary>
    public IReadOnlyList<Request> Requests { get; init; } = [Request.Repeat, Request.Look, Request.Cancel];

    public IReadOnlyList<Fault> Faults { get; init; } = Fault.Usual;

    /// <summary>Whether gossip waits for Coyote, and gets most of the faults.</summary>
    public bool IsAboutGossip { get; init; }

    public override ActorWorld Create(Stage stage) => new ClusterActors(this, stage);

    public Plan DrawPlan(Stage stage)
    {
        var seed = ((ulong)stage.Seed * SeedsInBatch) + (ulong)stage.Below(SeedsInBatch);
        var (gates, managers) = (stage.Pick(Gates), stage.Pick(Managers));
        var hasTotal = managers.Length > 1 && stage.Happens(TotalShare);
        var hasShortKeys = stage.Happens(ShortKeysShare);
        var cluster = new SmallCluster(gates, managers)
        {
            LedgerGroups = gates == 1 ? 1 : stage.Pick(LedgerGroups),
            Workers = hasTotal ? [2] : stage.Pick(Workers),
            FailPerThousand = stage.Pick(FailPerThousand),
        };

        List<PlannedOperation> submissions = [];
        foreach (var number in Enumerable.Range(0, hasTotal ? 1 : stage.Pick(Jobs)))
        {
            var job = DrawJob(stage, $"job-{number}", cluster);
            if (hasTotal) job = WithTotal(stage, job, managers.Length);
            var waits = Duration.FromMilliseconds(number == 0 ? 0 : stage.Pick(GapMilliseconds));
            var key = DrawKey(stage, number, needsSequence: hasShortKeys);
            submissions.Add(new PlannedOperation.Submit(
                SmallCluster.Formed + waits, Client: number % 2, job, Watches: true, key));
        }

        var plan = cluster.CreatePlan(seed, Name, submissions);
        return plan with
        {
            Options = DrawOptions(stage, plan.Options, hasShortKeys, hasTotal),
            Faults = Faults.Count > 0 && stage.Happens(ReplayShare) ? [DrawReplay(stage, plan)] : [],
        };
    }

    private static PlannedJob WithTotal(Stage stage, PlannedJob job, int datacenters)
    {
        // The short one ends elsewhere before a lost part moves.
        var duration = Second * stage.Pick([8, 40, 40]);
        return job with { Written = TotalPlans.Smallest(datacenters, job.RetryBudget!.Value, duration) };
    }

    /// <summary>A copy should change nothing, so one schedule can try them all.</summary>
    private static PlannedFault.Replay DrawReplay(Stage stage, Plan plan)
    {
        var nodes = NodePlace.Of(plan.Topology).Select(place => place.Id.Name).ToList();
        var after = Duration.FromMilliseconds(stage.Pick([30, 400, 1500, 1500, 4000]));
        return new PlannedFault.Replay(SmallCluster.Formed, plan.FaultsEnd, nodes, nodes, after);
    }

    /// <summary>Null for a submission without a key.</summary>
    private static string? DrawKey(Stage stage, int job, bool needsSequence)
    {
        var withSequence = IdempotencyKey.Of("client-1", job + 1, stage.Seed).Text;
        return needsSequence ? withSequence : stage.Pick([withSequence, withSequence, $"key {job}", null]);
    }

    private PlannedJob DrawJob(Stage stage, string name, SmallCluster cluster)
    {
        var count = stage.Happens(RoutedShare) ? 1 : cluster.Managers.Count;
        var cores = stage.Pick([1, 1, cluster.Workers.Max()]);
        var work = Duration.FromMilliseconds(stage.Pick(WorkMilliseconds));
        var workflows = Enumerable.Range(0, stage.Pick([1, 1, 2, 2, 3])).Select(index => new PlannedWorkflow(
            WorkflowKind.Http, cores, work, Second, index > 0 && stage.Happens(30) ? [index - 1] : []));
        var bestEffort = count > 1 && stage.Happens(BestEffortShare)
            ? new BestEffortSpec(
                Enabled: true, MinDcs: stage.Pick([1, 1, 2]),
                Deadline: work + Duration.FromMilliseconds(stage.Pick([100, 2000, 8000])),
                WaitForAll: stage.Happens(50))
            : null;
        var job = new PlannedJob(
            name, count, Preferred: [], Only: [], RetryBudget: stage.Pick([1, 2, 2, 3, 4]),
            RetryBudgetPerWorkflow: stage.Pick([1, 2, 2, 3]), bestEffort, [.. workflows]);
        return stage.Happens(10) ? job with { Before = Second / 10, After = Second / 10 } : job;
    }

    private PlanOptions DrawOptions(Stage stage, PlanOptions options, bool hasShortKeys, bool hasTotal)
    {
        var keys = options.Gate.Idempotency;
        if (hasShortKeys)
            keys = keys with { PendingTtl = Second * 2, CommittedTtl = Second, CleanupInterval = Second / 2 };
        return options with
        {
            Families = ListFamilies(),
            Gate = options.Gate with { Idempotency = keys },
            Host = options.Host with { LookInterval = IsAboutGossip ? Second : null },
            Workload = options.Workload with
            {
                RunawayPerThousand = stage.Happens(RunawayShare) ? 1000 : 0,
                HasLoadMachines = hasTotal,
            },
        };
    }

    /// <summary>Any message or sync can be late, so no checker may expect a quiet cluster.</summary>
    private List<FaultFamily> ListFamilies()
    {
        FaultFamily[] always =
        [
            FaultFamily.Workload, FaultFamily.Hedge, FaultFamily.Partition, FaultFamily.DiskStall,
            FaultFamily.Latency, FaultFamily.Replay,
        ];
        return [.. always.Union(Faults.Select(fault => fault.Family))];
    }
}
