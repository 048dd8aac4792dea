using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The state of the cluster, as its status and its alerts show it.</summary>
internal static class ClusterStatus
{
    public static readonly ClientRequest.GetCluster Request = new(LocalOnly: false);

    /// <param name="answer">The gate's answer to <see cref="Request"/>.</param>
    public static ClusterJson Create(IGateApi gate, ClientResponse? answer)
    {
        var gates = gate.Topology.Gates.Select(id => id.Name).ToList();
        // If the ledger groups are not known, the answer still has the datacenters.
        var told = answer as ClientResponse.Cluster ?? new ClientResponse.Cluster([], gates);
        var datacenters = gate.Cluster.Datacenters.Select(seen => CreateDatacenter(gate, seen));
        var cluster = new ClusterJson(
            gate.Topology.ClusterId, gate.Id.Name, gates, [.. datacenters], ClusterReplicas.Of(told.Gates),
            told.Missing)
        {
            Draining =
            [
                .. told.Draining.Select(node =>
                    new DrainingJson(node.Node.Name, node.Rest) { IsIrreplaceable = node.IsIrreplaceable }),
            ],
            Nodes = NodeJson.ListOf(told.Nodes),
        };
        return ClusterProblems.Add(cluster, told.Findings);
    }

    private static DatacenterJson CreateDatacenter(IGateApi gate, DatacenterStatus seen) => new(
        seen.Name,
        [.. gate.Topology.Datacenter(seen.Name)?.Managers.Select(id => id.Name) ?? []],
        seen.Heartbeat is not { } heartbeat
            ? null
            : new CapacityJson(
                Duration.FromMilliseconds((long)seen.Age.TotalMilliseconds),
                heartbeat.Workers,
                heartbeat.CoresTotal,
                heartbeat.CoresFree,
                heartbeat.LargestWorkerCores,
                heartbeat.QueuedWorkflows),
        seen.Latencies is { } latencies ? LatenciesJson.Of(latencies, seen.Name) : null)
    {
        Health = seen.Signals is { } signals ? HealthJson.Of(signals) : null,
        CpuPressure = PressureOf(seen, resources => resources.CpuPressure),
        MemoryPressure = PressureOf(seen, resources => resources.MemoryPressure),
    };

    private static decimal? PressureOf(DatacenterStatus seen, Func<ClusterResources, double> share) =>
        seen is { IsSilent: false, Heartbeat.Resources: { } resources }
            ? HealthRecord.Permille(share(resources)) / 1000m
            : null;
}
