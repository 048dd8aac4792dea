using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Json;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Tries the connections that a node opens, and says what to do where one fails.</summary>
internal static class PeerChecks
{
    public static async Task<IReadOnlyList<HostCheckJson>> LookAsync(
        NodeSettings node, CancellationToken cancellation)
    {
        PeerProbe probe;
        try
        {
            probe = new PeerProbe(node, NodeCertificates.Of(node, TimeProvider.System, NullLogger.Instance));
        }
        // The check of the certificate says why.
        catch (ConfigException)
        {
            return [new HostCheckJson("peer", "no connection was tried", "correct the certificate first")];
        }

        return await Task.WhenAll(
            from peer in node.Topology.Members
            where IsDialed(node, peer)
            select LookAsync(node, peer, probe, cancellation));
    }

    private static bool IsDialed(NodeSettings node, ClusterMember peer) =>
        peer.Node != node.Id
        && (node.Role == NodeRole.Gate || peer.Datacenter == node.Datacenter
            || (node.Role, peer.Role) is (NodeRole.Manager, NodeRole.Gate));

    private static async Task<HostCheckJson> LookAsync(
        NodeSettings node, ClusterMember peer, PeerProbe probe, CancellationToken cancellation)
    {
        var tried = await probe.TryAsync(peer.Node, cancellation);
        var who = $"{peer.Node} at {node.Addresses[peer.Node]}";
        if (tried.Hello is { } hello)
            return new HostCheckJson("peer", $"{who} answers, with protocol {hello.Version}", null);
        if (tried.IsReached)
            return HostChecks.Fail(
                "peer", $"{who} is reached, but the handshake fails: {tried.Fault}",
                $"compare the node files and certificates of both nodes, and read the log of {peer.Node}");
        var isOptional = (node.Role, peer.Role) is (NodeRole.Gate, NodeRole.Manager);
        return new HostCheckJson(
            "peer", $"{who} is not reached: {tried.Fault}",
            (isOptional ? "this is right if its datacenter allows only outgoing connections; else " : "")
            + "check the address, that the node runs, and that firewalls let this host connect to it");
    }
}
