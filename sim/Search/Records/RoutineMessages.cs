using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Messages that nodes send all the time, whether they have work or not.</summary>
internal static class RoutineMessages
{
    private static readonly HashSet<Type> Heartbeats =
    [
        typeof(Message.ReplicaHeartbeat), typeof(Message.ReplicaHeartbeatAnswered),
        typeof(Message.WorkerHeartbeat), typeof(Message.HeartbeatAnswered), typeof(Message.HeartbeatEchoed),
    ];

    private static readonly HashSet<Type> Gossip =
    [
        typeof(Message.Membership), typeof(Message.ResourcesGossiped), typeof(Message.DebitsTold),
        typeof(Message.ManagerHeartbeat),
    ];

    public static bool IsHeartbeat(Type kind) => Heartbeats.Contains(kind);

    public static bool IsGossip(Type kind) => Gossip.Contains(kind);

    public static bool Has(Type kind) => IsHeartbeat(kind) || IsGossip(kind);
}
