using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>What a cluster file says.</summary>
/// <param name="ClientHosts">More names under which clients reach the gates.</param>
/// <param name="Tokens">By name: the fields of each token but its hash.</param>
internal sealed record ClusterFile(
    string Name,
    IReadOnlyList<PlannedNode> Nodes,
    IReadOnlyList<string> ClientHosts,
    IReadOnlyList<(string Name, JsonObject Fields)> Tokens,
    IReadOnlyList<PlannedJoinToken> JoinTokens,
    IReadOnlyList<PodSet> Pods)
{
    /// <summary>Where clients reach the gates.</summary>
    public IEnumerable<string> GateUrls =>
        from node in Nodes
        where node.Settings.Role == NodeRole.Gate
        select $"https://{new PeerAddress(node.Host, node.Settings.HttpListen!.Port)}";

    public IEnumerable<PlannedNode> NodesOf(PodSet pods) =>
        Nodes.Where(node => node.Settings.Role == pods.Role && node.Settings.Datacenter == pods.Datacenter);
}

/// <summary>A node, the host that it runs on, and its checked node file.</summary>
internal sealed record PlannedNode(string Host, string FileText, NodeSettings Settings)
{
    /// <summary>The name of its files, without their endings.</summary>
    public string Name => NodeSettings.FileNameOf(Settings.Id.Name);
}

internal sealed record PlannedJoinToken(string Name, string Datacenter, TimeSpan ValidFor);
