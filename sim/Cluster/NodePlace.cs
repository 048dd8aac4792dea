using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>A node of the simulated world.</summary>
/// <param name="Index">Its index in the world.</param>
/// <param name="Datacenter">Empty for gates and clients.</param>
/// <param name="Site">Index of the nearest datacenter.</param>
/// <param name="Cores">Only for workers.</param>
public sealed record NodePlace(int Index, NodeId Id, NodeRole Role, string Datacenter, int Site, int Cores)
{
    /// <summary>Whether it has a log.</summary>
    public bool HasDisk => Role is NodeRole.Gate or NodeRole.Manager;

    /// <summary>The nodes of a topology, in the order of <see cref="WorldNames.Of"/>.</summary>
    public static IReadOnlyList<NodePlace> Of(PlanTopology topology)
    {
        var places = new List<NodePlace>();
        var sites = topology.Datacenters.Count;
        for (var i = 0; i < topology.Gates; i++)
            Add(WorldNames.Gate(i), NodeRole.Gate, "", i % sites, 0);
        for (var site = 0; site < sites; site++)
        {
            var dc = topology.Datacenters[site];
            for (var i = 0; i < dc.Managers; i++)
                Add(WorldNames.Manager(dc.Name, i), NodeRole.Manager, dc.Name, site, 0);
            for (var i = 0; i < dc.WorkerCores.Count; i++)
                Add(WorldNames.Worker(dc.Name, i), NodeRole.Worker, dc.Name, site, dc.WorkerCores[i]);
        }

        for (var i = 0; i < topology.Clients; i++)
            Add(WorldNames.Client(i), NodeRole.Client, "", i % sites, 0);
        return places;

        void Add(string name, NodeRole role, string datacenter, int site, int cores) =>
            places.Add(new NodePlace(places.Count, NodeId.Of(name), role, datacenter, site, cores));
    }

    /// <summary>The real node that runs here.</summary>
    public INode CreateNode(Topology topology, PlanOptions options) => Role switch
    {
        NodeRole.Gate => new GateNode(Id, topology, options.Gate),
        NodeRole.Manager => new ManagerNode(Id, Datacenter, topology, options.Manager),
        NodeRole.Worker => new WorkerNode(
            Id, Datacenter, topology,
            options.Worker with { Cores = Cores, MemoryBytes = ResourceTable.MemoryOf(options) }),
        NodeRole.Client => new ClientNode(Id, topology, options.Client),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {Role}"),
    };

    /// <summary>The same node of another build.</summary>
    public INode CreateNode(CoreBuild build, Topology topology, PlanOptions options) => Role switch
    {
        NodeRole.Gate => build.CreateNode(typeof(GateNode), Id, topology, options.Gate),
        NodeRole.Manager =>
            build.CreateNode(typeof(ManagerNode), Id, Datacenter, topology, options.Manager),
        NodeRole.Worker => build.CreateNode(
            typeof(WorkerNode), Id, Datacenter, topology, options.Worker with { Cores = Cores }),
        NodeRole.Client => build.CreateNode(typeof(ClientNode), Id, topology, options.Client),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {Role}"),
    };
}
