using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small.Retries;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>A datacenter is silent for long, and may be back at any time.</summary>
internal static class LostDatacenters
{
    public static readonly CompletionProgram LateResult = new(
        "a late result races with the deadline",
        new(2, CompletionSettings.Enough(1, waitForAll: true), LateResultPolicy.UpdateResult),
        SlotState.Failed, SlotState.Completed)
    {
        ChangesLeader = true,
    };

    public static readonly CompletionProgram Silence = new(
        "a datacenter never reports", LateResult.Job with { LateResults = LateResultPolicy.LogOnly },
        SlotState.Completed, null)
    {
        Cancels = true,
        ChangesLeader = true,
    };

    public static readonly RetryProgram Move = new(
        "a move races with a retry", new(1, 1, Total: 2, Cap: 2) { HasLosses = true, MovesOnLoss = true },
        Failures: 1, Timers: 1)
    {
        ChangesGate = true,
    };

    public static readonly DrawnProgram Clusters = new("clusters that lose a datacenter")
    {
        Gates = [1, 3],
        Managers = [[1, 1], [1, 1], [1, 1, 1]],
        Jobs = [1],
        FailPerThousand = [0, 0, 300],
        RoutedShare = 0,
        BestEffortShare = 100,
        TotalShare = 50,
        Faults =
            [.. Enumerable.Repeat(DatacenterLost, 10), OtherDatacentersLost, OtherDatacentersLost, .. Usual],
    };

    /// <summary>A datacenter goes on without a gate for longer than the gates assume.</summary>
    public static readonly PlantedBug StubbornDatacenter = PlantedBug.InMessages(
        "a-cut-off-datacenter-goes-on", nameof(LoadKeepsTotal),
        Clusters with { TotalShare = 100, Faults = [DatacenterLost] }, new((_, message) =>
            message is Message.ReserveSlot { Spec: var spec } reserve
                ? reserve with { Spec = spec with { StopWithoutGate = spec.StopWithoutGate * 4 } }
                : message));

    public static readonly PlantedBug PatientGate = PlantedBug.InEffects(
        "a-deadline-is-not-proposed", nameof(JobEnds), Silence,
        effect => effect is DeadlineEffect.ProposeDeadline ? null : effect);

    public static readonly Suite Suite = new(
        "lost-datacenters", [LateResult, Silence, Move], Clusters, [StubbornDatacenter, PatientGate],
        [Probe.PartMoved, Probe.LateNumbersOfMovedPart])
    {
        SchedulesInCi = 80,
    };
}
