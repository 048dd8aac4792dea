using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>One job on real nodes. Coyote tries every schedule that departs only a few times from the usual
/// order, around one moment.</summary>
/// <param name="Begins">The moment.</param>
/// <param name="Departures">Besides <see cref="Departure.OfOrder"/>.</param>
internal sealed record BoundedProgram(
    string Name, SmallCluster Cluster, Cue Begins, IReadOnlyList<Departure> Departures) : ClusterProgram(Name)
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    /// <summary>How long the job's workflow runs.</summary>
    public Duration Work { get; init; } = Second / 5;

    /// <summary>How long departures can follow the moment, or the end of a fault.</summary>
    public Duration Lasts { get; init; } = Duration.FromMilliseconds(100);

    /// <summary>A fault that belongs to the usual order. It strikes at the first place that fits.</summary>
    public Departure? UsualFault { get; init; }

    /// <summary>Whether only gossip is ordered. Otherwise all but gossip and heartbeats is.</summary>
    public bool IsAboutGossip { get; init; }

    /// <summary>Whether a second client submits the key at the same time, and again at the end.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Null if the job needs all its datacenters.</summary>
    public BestEffortSpec? BestEffort { get; init; }

    /// <summary>What the plan has from its beginning.</summary>
    public IReadOnlyList<PlannedFault> Troubles { get; init; } = [];

    /// <summary>How the job ends in every schedule.</summary>
    public JobState Ends { get; init; } = JobState.Completed;

    /// <summary>How many workloads start in every schedule.</summary>
    public required int Workloads { get; init; }

    public override ActorWorld Create(Stage stage) => new BoundedActors(this, stage);

    /// <summary>The job has one retry.</summary>
    public Plan CreatePlan(ulong seed)
    {
        var workflow = new PlannedWorkflow(WorkflowKind.Http, Cores: 1, Work, Duration.FromMinutes(5), []);
        var job = new PlannedJob(
            "job-0", Cluster.Managers.Count, Preferred: [], Only: [], RetryBudget: 1,
            RetryBudgetPerWorkflow: 2, BestEffort, [workflow]);
        var key = IdempotencyKey.Of("client-1", 1, seed).Text;
        List<PlannedOperation> operations =
            [new PlannedOperation.Submit(SmallCluster.Formed, Client: 0, job, Watches: true, key)];
        if (IsRepeated) operations.Add(Request.Repeat.Of(SmallCluster.Formed, 1, 0));
        var plan = Cluster.CreatePlan(seed, Name, operations);
        return plan with { Options = WithDefaults(plan.Options), Faults = Troubles };
    }

    /// <summary>Drawn settings would change what the program is about.</summary>
    private PlanOptions WithDefaults(PlanOptions drawn) => drawn with
    {
        Families = Cluster.FailPerThousand > 0
            ? [FaultFamily.Hedge, FaultFamily.Workload]
            : [FaultFamily.Hedge],
        Gate = GateConfig.Default,
        Manager = ManagerConfig.Default,
        Disk = drawn.Disk with { BatchRecordsMax = 4096, SealAfter = Duration.Zero },
        Host = drawn.Host with { BatchMax = 512, LookInterval = IsAboutGossip ? Second : null },
        Workload = drawn.Workload with { ReportInterval = Second },
    };
}

/// <summary>The place at which a bounded search begins.</summary>
internal sealed record Cue(string Name, Func<Place, bool> IsAt)
{
    public static Cue First<TMessage>()
        where TMessage : Message => new($"the first {typeof(TMessage).Name}", at => at.Has<TMessage>());
}
