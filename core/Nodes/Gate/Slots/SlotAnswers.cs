using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Handles a manager's answers to a command that leave the slot waiting.</summary>
internal sealed class SlotAnswers(
    SlotLookup lookup, LedJobs led, SlotDriver driver, SlotSender sender, DatacenterRouting routing)
{
    public NodeVerdict OnSlotReserved(NodeId from, Message.SlotReserved reserved, Turn turn)
    {
        if (lookup.FindWantedOrReject(from, reserved, reserved.Slot, turn, out var slot) is { } rejection)
            return rejection;
        if (slot.Stored.Stage != SlotStage.Assigned) return NodeVerdict.Duplicate;

        var isFirst = !slot.Life.IsReserved;
        slot.Life.OnReserved(
            new CoreWait(reserved.Wait, reserved.Ahead) { HasRoom = reserved.HasRoom }, turn.Now);
        var isNews = slot.Life.Proposed is null;
        var hasCores = slot.Life.Phase is LifePhase.Holding;
        if (isNews) routing.OnReserved(slot.Job.Id, slot.Stored.Slot, slot.Datacenter, hasCores, turn.Now);
        if (isFirst) driver.TellWaits(slot.Job, turn);
        driver.OnReserved(slot, turn);
        return isNews ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    public NodeVerdict OnSlotDeferred(NodeId from, Message.SlotDeferred deferred, Turn turn)
    {
        if (lookup.FindWantedOrReject(from, deferred, deferred.Slot, turn, out var slot) is { } rejection)
            return rejection;

        slot.Life.OnSendExcused();
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnNotPrimary(NodeId from, Message.NotPrimary told, Turn turn)
    {
        if (lookup.FindOrReject(from, told, told.Slot, turn, out var slot) is { } rejection) return rejection;
        if (!sender.TryRedirect(slot, told, turn.Now)) return NodeVerdict.Misdirected;

        driver.Drive(slot.Id, turn);
        led.DropIfDone(slot.Job.Id, turn.Now);
        return NodeVerdict.Accepted;
    }
}
