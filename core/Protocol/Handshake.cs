using System.Collections.Immutable;
using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol;

/// <summary>A gate or manager in the cluster's configuration.</summary>
/// <param name="Datacenter">Empty for a gate.</param>
public sealed record ClusterMember(NodeId Node, NodeRole Role, string Datacenter);

/// <summary>Decides whether a peer may connect to this node.</summary>
/// <remarks>Gates connect to gates, managers and clients. Managers connect to gates, and to the managers and
/// workers of their datacenter. Gates and managers must be in the configuration. Workers and clients can have
/// any other id. Gates and managers must agree on where data lives.</remarks>
public sealed class Handshake(Hello own, IReadOnlyList<ClusterMember> members)
{
    private readonly ImmutableSortedDictionary<NodeId, ClusterMember> _members =
        members.ToImmutableSortedDictionary(member => member.Node, member => member);

    /// <summary>How this node introduces itself. A gate tells a manager which managers it knows in that
    /// datacenter.</summary>
    /// <param name="peer">Null if the peer is unknown.</param>
    public Hello HelloTo(NodeId? peer)
    {
        if (own is not { Role: NodeRole.Gate, Layout: { } layout }) return own;
        if (peer is not { } node || !_members.TryGetValue(node, out var member)) return own;
        return own with { Layout = layout with { Managers = LayoutDigest.HashOf(ManagersBeside(member)) } };
    }

    /// <summary>Null if the peer is accepted, else one sentence: what is wrong and what is allowed.</summary>
    /// <param name="expected">The node that was dialed; null if the peer dialed.</param>
    public string? Refusal(Hello peer, NodeId? expected)
    {
        var name = $"{peer.Role.Word()} '{peer.Node}'";
        if (!own.Version.SpeaksWith(peer.Version))
            return $"{name} speaks protocol {peer.Version}; this node speaks {own.Version.Major}.x";
        if (peer.Version.Minor < ProtocolVersion.Previous.Minor)
            return $"{name} runs a release before 0.11.1 (protocol {peer.Version}), which cannot work with "
                + "this one; stop all nodes, and start the new release on their data";
        if (peer.ClusterId != own.ClusterId)
            return $"{name} is in cluster '{peer.ClusterId}', not in '{own.ClusterId}'";
        if (peer.Node == own.Node)
            return $"{name} uses the id of this node; give each node its own id";
        if (expected is { } dialed && peer.Node != dialed)
            return $"{name} answered at the address of '{dialed}'; correct the address";
        if (peer.IdTakenAt is { } address) return IdTaken(own, address);
        return RoleRefusal(peer, name) ?? MembershipRefusal(peer, name) ?? DatacenterRefusal(peer, name)
            ?? LayoutRefusal(peer, name);
    }

    /// <summary>Why a second process with an id is refused. Both sides log it.</summary>
    public static string IdTaken(Hello second, string address) =>
        $"another {second.Role.Word()} with the id '{second.Node}' runs at {address}; "
        + (second.Role == NodeRole.Worker
            ? "give each worker its own id"
            : "it keeps the id. Shut down the host that was replaced or cloned");

    private string? RoleRefusal(Hello peer, string name)
    {
        var allowed = PeersOf(own.Role);
        if (allowed.Contains(peer.Role)) return null;
        var words = string.Join(", ", allowed.Select(role => $"{role.Word()}s"));
        return $"{name} may not connect to a {own.Role.Word()}; only {words} may";
    }

    private string? MembershipRefusal(Hello peer, string name)
    {
        var isConfigured = peer.Role is NodeRole.Gate or NodeRole.Manager;
        if (!_members.TryGetValue(peer.Node, out var member))
            return isConfigured ? $"{name} is not configured here; configured are {Known(peer.Role)}" : null;
        return member.Role == peer.Role
            ? null
            : $"{name} uses the id of a configured {member.Role.Word()}; give it another id";
    }

    private string? DatacenterRefusal(Hello peer, string name)
    {
        if (_members.TryGetValue(peer.Node, out var member) && member.Datacenter != peer.Datacenter)
            return $"{name} says that it is in datacenter '{peer.Datacenter}'; it is configured in "
                + $"'{member.Datacenter}'";
        // Gates and clients are in no datacenter. Gates talk to the managers of all datacenters.
        if (own.Datacenter == "" || peer.Role is NodeRole.Gate or NodeRole.Client) return null;
        return peer.Datacenter == own.Datacenter
            ? null
            : $"{name} is in datacenter '{peer.Datacenter}', not in '{own.Datacenter}'";
    }

    private string? LayoutRefusal(Hello peer, string name)
    {
        if (HelloTo(peer.Node).Layout is not { } here || peer.Layout is not { } there) return null;
        // A worker or client that sends a layout is not configured, and keeps no data.
        if (!_members.TryGetValue(peer.Node, out var member)) return null;
        var managers = ManagersBeside(own.Role == NodeRole.Gate ? member : _members[own.Node]);
        var difference =
            there.Gates != here.Gates ? $"other gates than this node, which has {Known(NodeRole.Gate)}"
            : there.LedgerGroups != here.LedgerGroups
                ? $"ledgerGroups {there.LedgerGroups}, but this node has {here.LedgerGroups}"
            : there.ReplicasPerGroup != here.ReplicasPerGroup
                ? $"replicasPerGroup {there.ReplicasPerGroup}, but this node has {here.ReplicasPerGroup}"
            : there.Managers != here.Managers
                ? $"other managers, or another order of them; this node has {string.Join(", ", managers)}"
            : null;
        return difference is null
            ? OriginRefusal(own, peer) ?? OriginRefusal(peer, own)
            : $"{name} has {difference}; give all nodes the topology that the cluster was made with";
    }

    /// <summary>An upgraded node cannot know whether its node file gained members. But the members of a
    /// group are made together, so a new one beside it was added, or has lost its disk.</summary>
    private static string? OriginRefusal(Hello older, Hello newer)
    {
        if (older.Layout?.Origin != LayoutOrigin.Inherited || newer.Layout?.Origin != LayoutOrigin.New)
            return null;
        // The managers of a new datacenter.
        if (older.Role == NodeRole.Gate && newer.Role == NodeRole.Manager) return null;
        return $"'{newer.Node}' was made by 'hyperscale init' after '{older.Node}' had data, so jobs could "
            + $"be lost. Stop '{newer.Node}'. If it only lost its disk, run 'hyperscale recover' for it. "
            + $"To add {newer.Role.Word()}s, stop all nodes, delete its data directory, and run "
            + "'hyperscale resize'";
    }

    private IEnumerable<NodeId> ManagersBeside(ClusterMember member) =>
        members.Where(other => other.Role == NodeRole.Manager && other.Datacenter == member.Datacenter)
            .Select(other => other.Node);

    private string Known(NodeRole role)
    {
        const int shownMax = 8;
        var known = _members.Values.Where(m => m.Role == role).Select(m => m.Node.Name).ToList();
        var shown = string.Join(", ", known.Take(shownMax));
        return known.Count > shownMax ? $"{shown} and {known.Count - shownMax} more" : shown;
    }

    private static ImmutableArray<NodeRole> PeersOf(NodeRole role) => role switch
    {
        NodeRole.Gate => [NodeRole.Gate, NodeRole.Manager, NodeRole.Client],
        NodeRole.Manager => [NodeRole.Gate, NodeRole.Manager, NodeRole.Worker],
        NodeRole.Worker => [NodeRole.Manager],
        NodeRole.Client => [NodeRole.Gate],
        _ => throw new UnreachableException($"unhandled {role}"),
    };
}
