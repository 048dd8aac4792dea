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

    public static readonly ClusterProgram Total = new(
        "a total moves", Gates: 1, Managers: [1, 1],
        [DatacenterCutOff, DatacenterCutOff, SenderCrashes, Stop])
    {
        HasTotal = true,
    };

    /// <summary>A datacenter goes on without a gate for longer than the gates assume.</summary>
    public static readonly PlantedBug StubbornDatacenter = PlantedBug.InMessages(
        "a-cut-off-datacenter-goes-on", nameof(LoadKeepsTotal), Total, new((_, message) =>
            message is Message.ReserveSlot { Spec: var spec } reserve
                ? reserve with { Spec = spec with { StopWithoutGate = spec.StopWithoutGate * 4 } }
                : message));

    public static readonly PlantedBug PatientGate = PlantedBug.InEffects(
        "a-deadline-is-not-proposed", nameof(JobEnds), Silence,
        effect => effect is DeadlineEffect.ProposeDeadline ? null : effect);

    public static readonly Suite Suite = new(
        "lost-datacenters", [LateResult, Silence, Move], [Total], [StubbornDatacenter, PatientGate],
        [Probe.PartMoved, Probe.LateNumbersOfMovedPart])
    {
        // Each lasts a minute of virtual time.
        SchedulesInCi = 50,
    };
}
