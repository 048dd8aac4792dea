namespace Hyperscale.Det.Nodes.ClusterReports;

/// <summary>Decides whether the next step of replacing a cluster's authorities shuts a node out.</summary>
/// <param name="OfNodes">The id of the new authority of the cluster.</param>
/// <param name="OfWorkers">The id of the new authority for joined workers.</param>
/// <param name="Configured">The nodes that must exist. Joined workers come and go.</param>
public sealed record NewAuthorities(string OfNodes, string OfWorkers, IReadOnlyList<string> Configured)
{
    /// <summary>The nodes that may refuse a certificate of the new authorities, each with the
    /// reason.</summary>
    public IReadOnlyList<string> NotTrustedBy(ClusterJson cluster) => Behind(
        cluster, "does not trust the new CA yet",
        (role, held) => held.Trusts.Contains(OfNodes)
            && (role != "manager" || held.Trusts.Contains(OfWorkers)));

    /// <summary>The nodes that may still need the old authorities, each with the reason.</summary>
    public IReadOnlyList<string> NotUsedBy(ClusterJson cluster) => Behind(
        cluster, "still has a certificate of the old CA",
        (_, held) => held.Authority == OfNodes || held.Authority == OfWorkers);

    private IReadOnlyList<string> Behind(
        ClusterJson cluster, string lack, Func<string, CertificateJson, bool> isReady)
    {
        var nodes = cluster.Nodes.Where(node => node.State != "stopped").ToList();
        return
        [
            .. Configured.Except(nodes.Select(node => node.Id)).Select(id => $"{id} does not run"),
            .. from node in nodes
               where node.Certificate is null || !isReady(node.Role, node.Certificate)
               select node.State is NodeJson.Silent or NodeJson.Unknown ? $"{node.Id} does not answer"
                   : node.Certificate is null ? $"{node.Id} has just started"
                   : $"{node.Id} {lack}",
            .. from datacenter in cluster.Datacenters
               let listed = nodes.Count(node => node.Role == "worker" && node.Datacenter == datacenter.Name)
               where datacenter.Heard is null || datacenter.Heard.Workers > listed
               select $"the gate does not know all workers of {datacenter.Name}",
        ];
    }
}
