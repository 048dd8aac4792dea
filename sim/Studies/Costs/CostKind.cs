using System.Diagnostics;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Studies.Costs;

/// <summary>What a message or a step is for.</summary>
public enum CostKind : byte { Heartbeats, Gossip, Routing, Results, Ledger, Timers }

internal static class CostKinds
{
    public static CostKind Of(NodeInput input) => input switch
    {
        NodeInput.Received received => Of(received.Message),
        NodeInput.WorkloadReported or NodeInput.WorkloadExited => CostKind.Results,
        NodeInput.Durable or NodeInput.SnapshotDurable => CostKind.Ledger,
        _ => CostKind.Timers,
    };

    public static CostKind Of(Message message) => message switch
    {
        Message.WorkerHeartbeat or Message.HeartbeatAnswered or Message.ManagerHeartbeat
            or Message.HeartbeatEchoed or Message.ReplicaHeartbeat or Message.ReplicaHeartbeatAnswered
            or Message.SlotHeld or Message.SlotWanted => CostKind.Heartbeats,
        Message.Membership or Message.ResourcesGossiped or Message.DebitsTold => CostKind.Gossip,
        Message.AttemptProgressed or Message.AttemptFinished or Message.AttemptResultCommitted
            or Message.SlotProgressed or Message.SlotFinished or Message.SlotResultCommitted
            or Message.ClientCall { Request: ClientRequest.WatchJob or ClientRequest.GetJob }
            or Message.ClientAnswer { Response: ClientResponse.Status } => CostKind.Results,
        Message.ClientCall or Message.ClientAnswer or ISlotCommand or Message.RetryAsked
            or Message.SlotReserved or Message.SlotRefused or Message.SlotDeferred or Message.SlotStarted
            or Message.NotPrimary or Message.StartAttempt or Message.StopAttempt or Message.AttemptAccepted
            or Message.AttemptRefused or Message.OfFile => CostKind.Routing,
        Message.Replication => CostKind.Ledger,
        _ => throw new UnreachableException($"unhandled {message}"),
    };
}
