using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>The decisions that a leading gate or manager writes to its ledger, as text.</summary>
internal sealed class LogText(JobNames names)
{
    public IEnumerable<string> Of(INode node, NodeEffect.Append append)
    {
        // The others only copy what the leader decides.
        if (node is not IReplicaNode replicas || !replicas.Replicas.Any(replica => replica.IsPrimary))
            return [];
        var record = GroupRecord.Decode(append.Record.Payload.Span)?.Record;
        return (record is VsrRecord.Appended appended ? appended.Entries : [])
            .Where(entry => !entry.IsNoop).Select(entry => node is GateNode
            ? Of(JobCommandCodec.Decode(entry.Command.Span, out _)!)
            : Of(DispatchCommandCodec.Decode(entry.Command.Span, out _)!));
    }

    private string Of(JobCommand command) => command switch
    {
        JobCommand.JobCreated { Datacenters.Count: 0 } created => $"{created.Spec.Name} is created",
        JobCommand.JobCreated created =>
            $"{created.Spec.Name} is created, in {string.Join(" and ", created.Datacenters)}",
        JobCommand.JobRefused refused => $"refused: {refused.Reason}",
        JobCommand.JobWithdrawn withdrawn => $"{names.Of(withdrawn.Job)} is withdrawn: {withdrawn.Reason}",
        JobCommand.KeysExpired => "old keys expire",
        JobCommand.SlotAssigned assigned => $"{names.Of(assigned.Slot)} goes to {assigned.Datacenter}",
        JobCommand.SlotWaiting waiting => $"{names.Of(waiting.Slot)} waits for cores",
        JobCommand.SlotMoved moved => $"{names.Of(moved.Slot)} moves to {moved.Datacenter}",
        JobCommand.SlotStarting starting => $"{names.Of(starting.Slot)} may start",
        JobCommand.SlotReleased released => $"{names.Of(released.Slot)} is released: {released.Reason}",
        JobCommand.SlotReported reported =>
            $"{names.Of(reported.Slot)} {Words.Of(reported.Outcome.State)}: {reported.Outcome.Reason}",
        JobCommand.RetryCounted counted => $"{names.Of(counted.Attempt)} uses a retry",
        JobCommand.CancelRequested cancel => $"{names.Of(cancel.Job)} is to be cancelled",
        JobCommand.DeadlineReached reached => $"{names.Of(reached.Job)} reached its deadline",
        JobCommand.JobUnplaceable no => $"{names.Of(no.Job)} fails: {no.Reason}",
        _ => Words.Of(command),
    };

    private string Of(DispatchCommand command) => command switch
    {
        DispatchCommand.SlotReserved reserved =>
            $"{names.Of(reserved.Slot)} is reserved{By(reserved.Gate, reserved.Fence)}",
        DispatchCommand.SlotRefused refused => $"{names.Of(refused.Slot)} is refused: {refused.Reason}",
        DispatchCommand.SlotStarted started =>
            $"{names.Of(started.Slot)} is to start{By(started.Gate, started.Fence)}",
        DispatchCommand.SlotCancelled cancelled =>
            $"{names.Of(cancelled.Slot)} is cancelled: {cancelled.Reason}",
        DispatchCommand.ReservationExpired expired =>
            $"the reservation of {names.Of(expired.Slot)} has expired",
        DispatchCommand.SlotForgotten forgotten => $"{names.Of(forgotten.Slot)} is forgotten",
        DispatchCommand.AttemptStarted started => $"{names.Of(started.Attempt)} runs on {started.Worker}",
        DispatchCommand.AttemptEnded ended =>
            $"{names.Of(ended.Attempt)} {Words.Of(ended.Outcome.State)}: {ended.Outcome.Reason}",
        DispatchCommand.RetryGranted granted => $"{names.Of(granted.Attempt)} is granted: {granted.Cause}",
        DispatchCommand.RetryDenied denied => $"{names.Of(denied.Attempt)} is denied: {denied.Reason}",
        DispatchCommand.KeysExpired => "old keys expire",
        _ => Words.Of(command),
    };

    /// <summary>The fence matters only after another gate had led.</summary>
    private static string By(NodeId gate, long fence) =>
        fence > 1 ? $", by order of {gate} with fence {fence}" : "";
}
