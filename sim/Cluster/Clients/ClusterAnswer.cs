using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster.Clients;

/// <summary>Makes what <c>status --cluster</c> shows of a gate's answer, without capacity and health.
/// </summary>
internal static class ClusterAnswer
{
    public static ClusterJson Of(ClientResponse.Cluster told, World world) => ClusterProblems.Add(
        new ClusterJson(
            "", told.Gates[0].Gate.Name, [.. world.Topology.Gates.Select(gate => gate.Name)],
            [.. world.Topology.Datacenters.Select(one => new DatacenterJson(one.Name, [], null, null))],
            ClusterReplicas.Of(told.Gates), [.. told.Missing])
        {
            Nodes = NodeJson.ListOf(told.Nodes),
        },
        told.Findings);
}
