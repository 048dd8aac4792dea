using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>The processes that the network connects.</summary>
public interface INetworkEnds
{
    /// <summary>Whether the node's process accepts connections and messages. A paused one does until its
    /// sockets are full.</summary>
    bool IsListening(int node);

    /// <summary>Whether the node's machine is running. It refuses connections while the process is
    /// down.</summary>
    bool IsMachineUp(int node);

    /// <summary>Number of the node's current process. Connections of an earlier one have ended.</summary>
    int Life(int node);

    void Post(int node, NodeInput input);

    /// <summary>Chance holds up the stream of a path, or breaks it.</summary>
    void OnStalled(NetworkPath path, Instant until);
}
