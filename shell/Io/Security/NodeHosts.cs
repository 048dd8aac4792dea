using System.Net;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>The host names and addresses where a node serves HTTPS, as its file says.</summary>
/// <remarks>Managers and workers get only their own host, and only if they serve HTTPS. They never get the
/// names that all gates share, because a client such as curl would take them for a gate.</remarks>
internal static class NodeHosts
{
    /// <summary>For a scraper that reaches managers and workers under other addresses, such as those of
    /// pods. No host can have this name (RFC 6761).</summary>
    public const string OfNodes = "node.hyperscale.invalid";

    /// <summary>The same for joined workers.</summary>
    public const string OfJoined = "joined.hyperscale.invalid";

    private static readonly string[] Local = ["localhost", "127.0.0.1", "::1"];

    /// <param name="others">More names under which clients reach the gates.</param>
    /// <param name="host">Where the node runs, if that is known. A worker's file does not say it.</param>
    public static IReadOnlyList<string> Of(
        NodeSettings node, IReadOnlyList<string> others, string? host = null)
    {
        var isGate = node.Role == NodeRole.Gate;
        if (!isGate && node.HttpListen is null) return [OfNodes];
        var hosts = new List<string>();
        if (node.Addresses.TryGetValue(node.Id, out var address)) hosts.Add(address.Host);
        else if (host is not null) hosts.Add(host);
        if (node.HttpListen is { Address: var ip } && !IsAny(ip)) hosts.Add(ip.ToString());
        hosts.AddRange(isGate ? others.Concat(Local) : [OfNodes]);
        return [.. hosts.Distinct(StringComparer.OrdinalIgnoreCase)];
    }

    private static bool IsAny(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
}
