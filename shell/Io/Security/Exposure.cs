using System.Net;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Finds the addresses of a node that other machines could use without a certificate or a token.
/// </summary>
internal static class Exposure
{
    private const string AddTls = "add \"tls\" to the file ('hyperscale certs' makes the certificates)";

    private const string SayOpen =
        $"to let everybody in who reaches this node, add \"security\": \"{SecurityWord.Open}\" to the file, "
        + $"or set {SecurityWord.Variable}={SecurityWord.Open}";

    /// <summary>Refuses a node with such an address, unless it is open.</summary>
    /// <param name="file">The node's file, for the message.</param>
    /// <exception cref="ConfigException">The node may not start.</exception>
    public static void Check(NodeSettings node, string file)
    {
        if (ListRefusals(node, file) is { Count: > 0 } refusals)
            throw new ConfigException(string.Join('\n', refusals));
        if (node is { IsOpen: false } && !PortGuards.KnowUsers && HasGuardedPort(node))
            throw new ConfigException(
                $"{file}: this system does not tell which user has connected to a port, so the node needs "
                + $"\"tls\" and \"tokens\"; or, {SayOpen}");
    }

    /// <summary>Why the node would start on no host; empty if it would.</summary>
    public static IReadOnlyList<string> ListRefusals(NodeSettings node, string file)
    {
        var faults = ListFaults(node);
        if (node.IsOpen || faults.Count == 0) return [];
        return [.. faults.Append($"or, {SayOpen}").Select(fault => $"{file}: {fault}")];
    }

    /// <summary>One sentence for each address that is not protected: which, and how to protect it.</summary>
    public static IReadOnlyList<string> ListFaults(NodeSettings node)
    {
        var faults = new List<string>();
        if (node.Tls is null && FindPeerFault(node) is { } peerFault) faults.Add(peerFault);
        if (!IsPublic(node.HttpListen)) return faults;

        if (node.Tls is null)
            faults.Add(
                $"$.httpListen: {node.HttpListen} speaks HTTP, which others can read and change; {AddTls}, "
                + "or listen on 127.0.0.1");
        var harm = node.Role == NodeRole.Gate ? "run jobs" : "read metrics";
        if (!node.AsksForTokens)
            faults.Add(
                $"$.httpListen: everyone who reaches {node.HttpListen} can {harm}, because the HTTP API "
                + "does not ask who they are; add \"tokens\" to the file ('hyperscale token' makes them), or "
                + "listen on 127.0.0.1");
        return faults;
    }

    // A worker listens nowhere, but obeys whoever answers at the address of a manager.
    private static string? FindPeerFault(NodeSettings node)
    {
        if (IsPublic(node.Listen))
            return $"$.listen: every machine that reaches {node.Listen} can act as a node; {AddTls}, or "
                + "listen on 127.0.0.1";

        var remote = node.Addresses.Values.FirstOrDefault(address => !address.IsLoopback);
        return remote is null
            ? null
            : $"$.topology: every machine on the way to {remote} can act as that node; {AddTls}, or use "
                + "addresses such as 127.0.0.1";
    }

    private static bool HasGuardedPort(NodeSettings node) =>
        node.Tls is null || node is { HttpListen: not null, AsksForTokens: false };

    private static bool IsPublic(IPEndPoint? endpoint) =>
        endpoint is not null && !IPAddress.IsLoopback(endpoint.Address);
}
