using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.ClusterReports;

internal static class ClusterSamples
{
    /// <summary>The nodes of a cluster in which all is well: a gate, and one manager in each
    /// datacenter.</summary>
    public static List<NodeReport> Nodes(IEnumerable<string> datacenters, int workers) =>
    [
        Up("gate-1", NodeRole.Gate, null),
        .. datacenters.Select(name => Up($"{name}/manager-1", NodeRole.Manager, name) with { Leads = true }),
        .. from name in datacenters
           from worker in Enumerable.Range(1, workers)
           select Up($"{name}/worker-{worker}", NodeRole.Worker, name) with { Cores = 4, CoresUsed = 1 },
    ];

    /// <summary>What a gate answers about these nodes.</summary>
    public static ClusterJson Of(IReadOnlyList<NodeReport> nodes) => ClusterProblems.Add(new ClusterJson(
        "test", "gate-1", ["gate-1"],
        [
            .. from node in nodes
               where node.Datacenter is not null
               group node by node.Datacenter! into there
               let workers = there.Count(node => node.Role == NodeRole.Worker)
               select new DatacenterJson(
                   there.Key, [$"{there.Key}/manager-1"],
                   new CapacityJson(Duration.FromSeconds(2), workers, workers * 4, workers * 3, 4, 0), null),
        ],
        [], [])
    {
        Nodes = NodeJson.ListOf(nodes),
    });

    /// <summary>The node was last heard 75 s ago.</summary>
    public static NodeReport Lost(NodeReport node, NodeState state = NodeState.Silent) =>
        node.Outdated(state) with { Age = Duration.FromMilliseconds(75_400) };

    /// <summary>No manager of the datacenter answers any more.</summary>
    public static List<NodeReport> Without(string datacenter, List<NodeReport> nodes) =>
        nodes.ConvertAll(node => node.Datacenter != datacenter
            ? node
            : Lost(node, node.Role == NodeRole.Worker ? NodeState.Unknown : NodeState.Silent));

    private static NodeReport Up(string id, NodeRole role, string? datacenter) =>
        new(NodeId.Of(id), role, NodeState.Up)
        {
            Datacenter = datacenter,
            Release = "1.2.3",
            CpuPermille = 125,
            MemoryPermille = 400,
            Age = Duration.FromSeconds(2),
        };
}
