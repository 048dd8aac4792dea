using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>How a host has its manager or worker stop the load, without a gate.</summary>
/// <remarks>Each request stops what runs, and the answer says what is left. The host repeats it until nothing
/// is.</remarks>
public static class LoadStop
{
    /// <summary>The rest of a manager that does not know yet whether load runs.</summary>
    public const string Unconfirmed = "no leader of its datacenter has confirmed the stop";

    public static ClientRequest RequestFor(NodeId node) => new ClientRequest.GetCluster(LocalOnly: true)
    {
        Drain = new DrainOrder(node, IsDraining: true) { StopsLoad = true },
    };

    /// <summary>What may still run, in words; empty if nothing does.</summary>
    public static string RestIn(ClientResponse answer) => answer switch
    {
        ClientResponse.Cluster { Draining: [var node] } => node.Rest,
        ClientResponse.Unavailable refusal => refusal.Reason,
        _ => "the node does not answer",
    };

    internal static bool IsAsked(ClientRequest request) =>
        request is ClientRequest.GetCluster { Drain.StopsLoad: true };

    /// <summary>For the result of each stopped job.</summary>
    internal static string ReasonOn(NodeId node) => $"an operator ran stop-load on the host of {node}";

    internal static ClientResponse Tell(NodeId node, string rest) =>
        new ClientResponse.Cluster([], []) { Draining = [new DrainingNode(node, rest)] };

    internal static NodeEffect Answer(long requestId, NodeId node, string rest) =>
        new NodeEffect.Reply(requestId, Tell(node, rest), Barrier.None);
}
