using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Requests;

/// <summary>Ignores gates of another history, and datacenters that have run its jobs. Their job ids mean
/// other jobs.</summary>
internal sealed class OtherHistories(Topology topology, NodeReplicas replicas, DatacenterBoard board)
{
    /// <summary>Why this gate answers nothing about jobs: another gate has the earlier ones.</summary>
    public string? WhyNotServing(Instant now) =>
        replicas.History.StandsStill(now) ? replicas.History.FindAdvice(now) : null;

    /// <summary>Null if the message is to be handled as usual.</summary>
    public NodeVerdict? Intercept(NodeId from, Message message, Turn turn)
    {
        if (message is Message.ManagerHeartbeat heartbeat) return OnHeartbeat(from, heartbeat, turn);
        if (!board.ServesOtherGates(from) && !replicas.History.IsForeign(from, turn.Now)) return null;
        // The first two can show that the history has changed. The others make the status.
        return message is Message.Replication or Message.ReplicaHeartbeat
            or Message.ClientCall { Request: ClientRequest.GetCluster }
            or Message.ClientAnswer { Response: ClientResponse.Cluster }
            ? null
            : NodeVerdict.Refused;
    }

    private NodeVerdict? OnHeartbeat(NodeId from, Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        var name = heartbeat.Datacenter;
        var isForeign = heartbeat.History is { } told
            && ClusterHistory.Compare(told.Gates, replicas.History.Own.Members).Any()
            && topology.Datacenter(name)?.Managers.Contains(from) == true;
        if (!isForeign) return null;

        var advice = $"{name} has run the jobs of other gates with the same names. If their data is gone, "
            + "run 'hyperscale stop-load' there. Then run 'hyperscale restore' with a backup, or 'hyperscale "
            + "init' on empty directories of its managers";
        if (!board.ServesOtherGates(from)) turn.Tell(new TelemetryEvent.RepairNeeded(advice));
        board.OnOtherGatesServed(from, heartbeat, advice, turn.Now);
        return NodeVerdict.Refused;
    }
}
