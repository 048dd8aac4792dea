using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Translates between a node's replicas and its host.</summary>
internal static class ReplicaTraffic
{
    /// <summary>Translates a message from another replica into an input.</summary>
    public static ReplicaInput InputOf(NodeId from, Message message) => message switch
    {
        Message.Replication replication => new ReplicaInput.Received(from, replication.Messages),
        Message.ReplicaHeartbeat heartbeat =>
            new ReplicaInput.HeartbeatReceived(
                from, heartbeat.Sequence, heartbeat.IsDiskFull, heartbeat.IsDraining, heartbeat.Lease),
        Message.ReplicaHeartbeatAnswered answered =>
            new ReplicaInput.HeartbeatAnswered(from, answered.Sequence, answered.Following),
        _ => throw new UnreachableException($"unhandled {message}"),
    };

    public static NodeVerdict VerdictOf(ReplicaVerdict verdict) => verdict switch
    {
        ReplicaVerdict.Accepted => NodeVerdict.Accepted,
        ReplicaVerdict.NotMember => NodeVerdict.Unknown,
        _ => NodeVerdict.Stale,
    };

    /// <summary>Passes a record or a message of the replicas on to the host.</summary>
    public static void CarryOut(ReplicaEffect effect, NodeReplicas node, Turn turn)
    {
        switch (effect)
        {
            case ReplicaEffect.Append append:
                turn.Outbox.Emit(new NodeEffect.Append(new WalRecord(WalRecordKind.LogEntry, append.Record)));
                break;
            case ReplicaEffect.Send send:
                var history = send.AfterPersist ? node.History.Own : node.History.Durable;
                var message = new Message.Replication(send.Messages) { History = history };
                node.Bulk.Send(send.To, message, send.AfterPersist ? Barrier.Durable : Barrier.None, turn);
                break;
            case ReplicaEffect.SendHeartbeat heartbeat:
                node.Bulk.OnHeartbeatSent(heartbeat.To, heartbeat.Sequence);
                turn.Send(heartbeat.To, new Message.ReplicaHeartbeat(heartbeat.Sequence)
                {
                    IsDiskFull = heartbeat.IsDiskFull,
                    IsDraining = heartbeat.IsDraining,
                    Lease = heartbeat.Lease,
                    Misses = node.Misses,
                    Crashes = node.Crashes.List(turn.Now),
                    Minor = ProtocolVersion.Current.Minor,
                    History = node.History.Durable,
                });
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }
}
