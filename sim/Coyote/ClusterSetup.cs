using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>A small cluster, its jobs and its faults. Times are in ticks: a tick wakes one node.</summary>
/// <param name="Managers">How many each datacenter has. Each also has one worker.</param>
internal sealed record ClusterSetup(string Name, int Gates, IReadOnlyList<int> Managers, int TicksMax)
{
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
