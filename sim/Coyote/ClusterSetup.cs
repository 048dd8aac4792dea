using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Replication;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>A small cluster, its jobs and its faults. Times are in ticks: a tick wakes one node.</summary>
/// <param name="Managers">How many each datacenter has. Each also has one worker.</param>
internal sealed record ClusterSetup(string Name, int Gates, IReadOnlyList<int> Managers, int TicksMax)
{
    private const int SnapshotEvery = 6;

    public int Jobs { get; init; } = 1;

    /// <summary>Workflows of a job. Each waits for the one before, and all run in every datacenter.</summary>
    public int Workflows { get; init; } = 1;

    public int RetryBudget { get; init; } = 1;

    public BestEffortSpec? BestEffort { get; init; }

    /// <summary>So many exit codes are equally likely. Only 0 is success.</summary>
    public int ExitCodes { get; init; } = 4;

    /// <summary>How often each submission is repeated under its key; without repeats it has none.</summary>
    public int Repeats { get; init; } = 1;

    /// <summary>Whether repeats wait until a job is accepted and another view has begun.</summary>
    public bool RepeatsInLaterViews { get; init; }

    /// <summary>The client cancels each new job within this time; 0 for never.</summary>
    public int CancelTicks { get; init; }

    /// <summary>So many of sixteen messages come a second time, late.</summary>
    public int LateCopies { get; init; } = 2;

    /// <summary>The longest delay of a late message.</summary>
    public int LateTicks { get; init; } = 10;

    /// <summary>The longest time for which gossip between two nodes is held up; 0 for never.</summary>
    public int GossipTicks { get; init; }

    /// <summary>How far a clock may jump ahead of the slowest one.</summary>
    public Duration DriftMax { get; init; } = Duration.FromSeconds(20);

    public int CrashesMax { get; init; }

    /// <summary>Whom crashes may hit.</summary>
    public IReadOnlyList<NodeRole> Victims { get; init; } =
        [NodeRole.Gate, NodeRole.Manager, NodeRole.Worker];

    /// <summary>The mean time between crashes.</summary>
    public int TicksPerCrash { get; init; } = 30;

    /// <summary>A victim also crashes soon after such an effect.</summary>
    public Func<NodeEffect, bool> CrashesAfter { get; init; } = _ => false;

    /// <summary>Whether a crash may lose the disk, if the ledger survives that.</summary>
    public bool LosesDisks { get; init; }

    /// <summary>The longest time for which a victim is cut off; 0 for never.</summary>
    public int CutTicks { get; init; }

    /// <summary>Whether each key also comes with another job.</summary>
    public bool ReusesKeys { get; init; }

    /// <summary>How long the answer to a key is kept.</summary>
    public Duration KeysLast { get; init; } = IdempotencyConfig.Default.CommittedTtl;

    /// <summary>For a complete search: how many messages of a schedule are lost, come again, or crash their
    /// receiver. Null if Coyote chooses everything.</summary>
    public int? Deviations { get; init; }

    public GateConfig Gate => GateConfig.Default with
    {
        SnapshotEveryRecords = SnapshotEvery,
        ReplicaLimits = Small,
        Idempotency = IdempotencyConfig.Default with { CommittedTtl = KeysLast, CleanupInterval = KeysLast },
    };

    public static ManagerConfig Manager { get; } =
        ManagerConfig.Default with { SnapshotEveryRecords = SnapshotEvery, ReplicaLimits = Small };

    // Short runs then take snapshots, and send states in pieces.
    private static ReplicaLimits Small => ReplicaLimits.Default with
    {
        KeptEntries = 1,
        BatchEntriesMax = 2,
        BatchBytesMax = 400,
        HintEvery = 2,
    };

    public Topology Topology => new(
        "coyote",
        [.. Enumerable.Range(1, Gates).Select(number => NodeId.Of($"gate-{number}"))],
        [.. Managers.Select(Datacenter)],
        LedgerGroups: 1);

    public JobSpec JobOf(string name) => new(
        name, new DatacenterChoice(Managers.Count, [], []), null, null, BestEffort, null, [],
        [.. Enumerable.Range(0, Workflows).Select(Workflow)])
    {
        RetryBudget = RetryBudget,
        RetryBudgetPerWorkflow = 2,
    };

    private static WorkflowSpec Workflow(int index) => new(
        $"workflow-{index}", WorkflowKind.Exec, 1, Duration.FromSeconds(1), Duration.FromSeconds(60), null,
        null, index == 0 ? [] : [index - 1], null, new ExecSpec(["true"]), null);

    private static DatacenterTopology Datacenter(int managers, int index)
    {
        var name = $"dc-{(char)('a' + index)}";
        return new DatacenterTopology(
            name,
            [.. Enumerable.Range(1, managers).Select(number => NodeId.Of($"{name}/manager-{number}"))]);
    }
}
