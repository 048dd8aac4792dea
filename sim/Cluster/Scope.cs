using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>The nodes that a check depends on. Only a fault of them, or of a path between them, excuses
/// it.</summary>
internal sealed class Scope(Predicate<NodePlace> contains, bool hasOuterPaths = false)
{
    public static readonly Scope Cluster = new(place => place.Role != NodeRole.Client);

    public static readonly Scope Gates = new(place => place.Role == NodeRole.Gate);

    public static readonly Scope GatesAndClients =
        new(place => place.Role is NodeRole.Gate or NodeRole.Client);

    /// <summary>The managers and workers of a datacenter.</summary>
    public static Scope Inside(string datacenter) => new(place => place.Datacenter == datacenter);

    /// <summary>A datacenter and the gates.</summary>
    public static Scope WayTo(string datacenter) => Gates.And(Inside(datacenter));

    /// <summary>A node, its managers and the gates.</summary>
    public static Scope WayTo(SimHost host) => Gates.And(Around(host));

    public static Scope Node(SimHost host) => new(place => place.Index == host.Place.Index);

    /// <summary>All gates for a gate. For another node, itself and the managers of its datacenter.</summary>
    public static Scope Around(SimHost host) =>
        host.Place.Role == NodeRole.Gate ? Gates : Managers(host.Place.Datacenter).And(Node(host));

    /// <summary>Also the paths to other nodes. A leader that does not reach those hands over.</summary>
    public Scope WithOuterPaths() => new(contains, hasOuterPaths: true);

    public bool IsHitBy(Hit hit) => hasOuterPaths
        ? hit.From.Exists(contains) || hit.To.Exists(contains)
        : hit.From.Exists(contains) && hit.To.Exists(contains);

    private static Scope Managers(string datacenter) =>
        new(place => place.Role == NodeRole.Manager && place.Datacenter == datacenter);

    private Scope And(Scope other) => new(place => contains(place) || other.Contains(place));

    private bool Contains(NodePlace place) => contains(place);
}
