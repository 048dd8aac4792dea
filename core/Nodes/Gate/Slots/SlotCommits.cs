using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Acts on a committed entry that a slot has proposed: it answers who waits for the entry, and tells
/// operators and the router.</summary>
internal sealed class SlotCommits(
    Topology topology, NodeReplicas replicas, JobWorks works, SlotResults results, SlotQuestions questions,
    DatacenterBoard board, DatacenterRouting routing)
{
    /// <summary>The slot's life still has the phase from before the entry.</summary>
    public void OnCommitted(SlotKey key, AppliedEntry applied, Turn turn)
    {
        // Entries of earlier leaders are applied before this gate leads, so this one is its own.
        var life = works[new SlotId(key.Job, key.Slot)];
        var proposal = life.OnCommitted();
        if (proposal.Reporter is { } reporter) results.Acknowledge(reporter, key, applied.Verdict, turn);
        if (proposal.Kind == SlotEntry.Save && life.OnSaved() is { } question)
            questions.OnSlotHeld(question.Manager, question.Held, turn);
        if (applied is not { Verdict: JobVerdict.Applied, Before: { } before }) return;

        var datacenter = before.Slots[key.Slot].Datacenter;
        switch (applied.Command)
        {
            case JobCommand.SlotAssigned assigned:
                turn.Tell(new TelemetryEvent.SlotAssigned(key, assigned.Datacenter));
                break;
            case JobCommand.SlotMoved moved:
                OnMoved(moved, datacenter, life.IsReserved ? Departure.Spilled : Departure.Unconfirmed, turn);
                break;
            case JobCommand.SlotReleased released:
                turn.Tell(new TelemetryEvent.SlotRefused(key, datacenter, released.Reason));
                routing.OnReleased(key.Job, key.Slot, datacenter, Departure.Refused, turn.Now);
                break;
            case JobCommand.SlotLost:
                turn.Tell(new TelemetryEvent.SlotRefused(key, datacenter, LastNumbers.Reason));
                routing.OnReleased(key.Job, key.Slot, datacenter, Departure.Lost, turn.Now);
                break;
            case JobCommand.SlotReported reported:
                turn.Tell(new TelemetryEvent.SlotEnded(key, datacenter, reported.Outcome.State));
                routing.OnReported(key.Job, key.Slot, datacenter, reported.Outcome.State, turn);
                break;
            default: break;
        }
    }

    private void OnMoved(JobCommand.SlotMoved moved, string from, Departure why, Turn turn)
    {
        var key = moved.Slot;
        turn.Tell(new TelemetryEvent.SlotAssigned(key with { Epoch = key.Epoch + 1 }, moved.Datacenter));
        if (moved.Note?.Ad == DecisionNote.Spillover) turn.Tell(new TelemetryEvent.SlotSpilled(key, from));
        routing.OnReleased(key.Job, key.Slot, from, why, turn.Now);

        var left = topology.Datacenter(from);
        if (left is null) return;
        var fence = replicas.FenceOf(key.Job.Group);
        var cancel = new Message.CancelSlot(key, fence, $"the slot waits in {moved.Datacenter}");
        turn.Send(board.ManagerFor(left, silences: 0), cancel);
    }
}
