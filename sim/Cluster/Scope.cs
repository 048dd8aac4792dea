using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>The nodes that a check depends on. Only a fault of them, or of a path between them, excuses
/// it.</summary>
/// <remarks>It is a plain value, because checkers make one for most events.</remarks>
internal readonly record struct Scope
{
    public static readonly Scope Gates = new() { HasGates = true };

    public static readonly Scope Cluster = Gates with { HasManagers = true, HasWorkers = true };

    public static readonly Scope GatesAndClients = Gates with { HasClients = true };

    private bool HasGates { get; init; }

    private bool HasClients { get; init; }

    private bool HasManagers { get; init; }

    private bool HasWorkers { get; init; }

    /// <summary>That of its managers and workers; null for all.</summary>
    private string? Datacenter { get; init; }

    /// <summary>The index of one more node.</summary>
    private int? Place { get; init; }

    private bool HasOuterPaths { get; init; }

    /// <summary>The managers and workers of a datacenter. Gates and clients have the empty name.</summary>
    public static Scope Inside(string datacenter) => datacenter.Length == 0
        ? GatesAndClients
        : new() { HasManagers = true, HasWorkers = true, Datacenter = datacenter };

    /// <summary>A datacenter and the gates.</summary>
    public static Scope WayTo(string datacenter) => Inside(datacenter) with { HasGates = true };

    /// <summary>A node, its managers and the gates.</summary>
    public static Scope WayTo(SimHost host) => Around(host) with { HasGates = true };

    public static Scope Node(SimHost host) => new() { Place = host.Place.Index };

    /// <summary>All gates for a gate. For another node, itself and the managers of its datacenter.</summary>
    public static Scope Around(SimHost host) => host.Place.Role == NodeRole.Gate
        ? Gates
        : Node(host) with { HasManagers = true, Datacenter = host.Place.Datacenter };

    /// <summary>Also the paths to other nodes. A leader that does not reach those hands over.</summary>
    public Scope WithOuterPaths() => this with { HasOuterPaths = true };

    public bool IsHitBy(Hit hit) => HasOuterPaths
        ? ContainsAny(hit.From) || ContainsAny(hit.To)
        : ContainsAny(hit.From) && ContainsAny(hit.To);

    private bool ContainsAny(List<NodePlace> places)
    {
        foreach (var place in places)
            if (place.Index == Place || HasRole(place)) return true;
        return false;
    }

    private bool HasRole(NodePlace place) => place.Role switch
    {
        NodeRole.Gate => HasGates,
        NodeRole.Client => HasClients,
        NodeRole.Manager => HasManagers && IsInDatacenter(place),
        NodeRole.Worker => HasWorkers && IsInDatacenter(place),
    };

    private bool IsInDatacenter(NodePlace place) => Datacenter is null || place.Datacenter == Datacenter;
}
