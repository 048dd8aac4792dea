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

    /// <summary>Translates a replica's effect for the host; null if the node handles it itself.</summary>
    public static NodeEffect? EffectOf(
        ReplicaEffect effect, WallTime wall, IReadOnlyList<string> misses,
        IReadOnlyList<NodeCrash> crashes, Holdings? holdings) =>
        effect switch
        {
            ReplicaEffect.Append append =>
                new NodeEffect.Append(new WalRecord(WalRecordKind.LogEntry, append.Record)),
            ReplicaEffect.Send send => new NodeEffect.Send(
                send.To,
                new Message.Replication(send.Messages),
                send.AfterPersist ? Barrier.Durable : Barrier.None),
            ReplicaEffect.SendHeartbeat heartbeat => new NodeEffect.Send(
                heartbeat.To,
                new Message.ReplicaHeartbeat(heartbeat.Sequence)
                {
                    IsDiskFull = heartbeat.IsDiskFull,
                    IsDraining = heartbeat.IsDraining,
                    Lease = heartbeat.Lease,
                    Misses = misses,
                    Crashes = crashes,
                    Minor = ProtocolVersion.Current.Minor,
                },
                Barrier.None),
            ReplicaEffect.AnswerHeartbeat answer => new NodeEffect.Send(
                answer.To,
                new Message.ReplicaHeartbeatAnswered(answer.Sequence, answer.Following)
                {
                    Wall = wall,
                    Holdings = holdings,
                },
                Barrier.None),
            _ => null,
        };
}
