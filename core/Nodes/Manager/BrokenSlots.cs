using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Losses;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Ends the slots of jobs in which an internal error has stopped a manager of this datacenter.
/// </summary>
/// <remarks>That is done before a <see cref="DispatchPrimary"/> exists, because the error may be in any of
/// its parts. Workers then hear that the ledger has no such attempts, and stop them.</remarks>
[Fingerprinted]
internal sealed partial class BrokenSlots(NodeId self, NodeReplicas replicas)
{
    // What each other manager has told last. This one would stop at the same errors once it leads.
    private readonly SortedMap<NodeId, IReadOnlyList<NodeCrash>> _ofPeers = [];

    public void OnTold(NodeId manager, IReadOnlyList<NodeCrash> crashes) => _ofPeers[manager] = crashes;

    /// <summary>Whether all have ended. Until then, each call proposes what is still missing.</summary>
    public bool TryEndAll(DispatchLedger ledger, Turn turn)
    {
        if (replicas.InFlight > 0) return false;
        var entries = ledger.Slots.SelectMany(slot => ListEntries(ledger, slot, turn.Now)).ToList();
        foreach (var entry in entries)
            if (!replicas.Propose(ManagerNode.DispatchGroup, DispatchCommandCodec.Encode(entry), turn)) break;
        return entries.Count == 0;
    }

    /// <summary>Whether a gate's command would drive such a job again.</summary>
    public bool Refuses(ISlotCommand command, Instant now) =>
        command is Message.CancelSlot or Message.SlotResultCommitted
            ? replicas.Crashes.HasTwice(command.Slot.Job, now)
            : FindNode(command.Slot.Job, now) is not null;

    private NodeId? FindNode(JobId job, Instant now)
    {
        if (replicas.Crashes.Has(job, now)) return self;
        foreach (var (manager, crashes) in _ofPeers)
            if (crashes.Count > 0 && crashes.Any(crash => crash.Job == job)) return manager;
        return null;
    }

    private IEnumerable<DispatchCommand> ListEntries(DispatchLedger ledger, SlotRecord slot, Instant now)
    {
        var key = slot.Key;
        if (FindNode(key.Job, now) is not { } node) yield break;
        var fence = ledger.FenceOf(key.Job);
        var reason = NodeCrash.DescribeFailure(node);
        if (slot is { Outcome: null, CancelReason: null })
            yield return new DispatchCommand.SlotCancelled(key, fence, ledger.GateOf(key.Job), reason);
        foreach (var (index, workflow) in slot.Workflows.Index())
        {
            if (workflow.State != WorkflowState.Running) continue;
            yield return new DispatchCommand.AttemptEnded(
                new AttemptKey(key, index, workflow.Attempts), workflow.Worker,
                CreateLoss(workflow, slot.Spec.Workflows[index], reason, now));
        }

        if (replicas.Crashes.HasTwice(key.Job, now))
            yield return new DispatchCommand.SlotForgotten(key, fence);
    }

    /// <summary>Only the saved numbers are left, so the load since then is unknown.</summary>
    private AttemptOutcome CreateLoss(WorkflowRecord workflow, WorkflowSpec spec, string reason, Instant now)
    {
        var saved = workflow.Saved?.Outcome.Stats ?? AttemptStats.None;
        var outcome = new AttemptOutcome(AttemptState.Lost, reason, null, saved, default);
        var order = workflow.GetRest(spec);
        var age = replicas.Clock.Since(workflow.StartedAt, now);
        var unknown = LostNumbers.EstimateUnknown(order, outcome, age, Duration.Zero, Duration.Zero);
        return outcome with { Unknown = unknown };
    }
}
