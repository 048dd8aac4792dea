using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Request;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>Duplicate submissions, view changes, failures and late gossip in the same runs.</summary>
internal static class AllAtOnce
{
    /// <summary>Its gossip is the answer that one gate passes to the cache of the other.</summary>
    public static readonly KeyProgram Key = new("a repeat, a new leader and late news", (1, "p"), (1, "p"))
    {
        ChangesLeader = true,
        LosesMessages = true,
    };

    public static readonly DrawnProgram Clusters = new("clusters with every trouble")
    {
        Gates = [3],
        Managers = [[3], [3, 1], [3, 3], [1, 1]],
        Requests = [Repeat, Repeat, Reuse, Look, Cancel],
        Faults = [.. Usual, ClockJump],
    };

    /// <summary>A manager that has suspected its peer retries although the gate denied it.</summary>
    public static readonly PlantedBug LonelyManager = PlantedBug.InMessages(
        "a-suspicion-lifts-the-budget", nameof(RetriesKeepBudget), Clusters, new((to, message) =>
            message is Message.RetryAnswered answer && to.Told.OfType<TelemetryEvent.MemberSuspected>().Any()
                ? answer with { Decision = RetryDecision.Granted }
                : message));

    public static readonly Suite Suite = new(
        "all-at-once", [Key], Clusters, [LonelyManager],
        [Probe.KeyAnsweredAgain, Probe.ViewChanged, Probe.AttemptRetried, Probe.MemberSuspected])
    {
        SchedulesInCi = 40,
    };
}
