using Hyperscale.Det.Capacity;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Sums a cluster up for operators: the state of each datacenter, and what is wrong.</summary>
internal static class ClusterProblems
{
    public const string Gone = "gone";
    public const string NoLeader = "noLeader";
    private const string NoWorkers = "noWorkers";
    private const int NamedMax = 3;

    private static readonly string[] WorstFirst =
        [Gone, NoLeader, NoWorkers, "unhealthy", "degraded", "busy", "healthy"];

    /// <summary>Also completes the answer of an older gate, as far as it can.</summary>
    public static ClusterJson Add(ClusterJson cluster)
    {
        var nodes = cluster.Nodes is { Count: > 0 } told ? told : GatesOf(cluster);
        var managers = nodes.Where(node => node.Role == "manager").ToLookup(node => node.Datacenter);
        cluster = cluster with
        {
            Nodes = nodes,
            Datacenters = [.. cluster.Datacenters.Select(one => WithState(one, [.. managers[one.Name]]))],
        };
        return cluster with { Problems = [.. ProblemsOf(cluster, nodes)] };
    }

    /// <summary>The datacenters, problems first. The JSON keeps the order of the topology.</summary>
    public static IEnumerable<DatacenterJson> InOrder(ClusterJson cluster) => cluster.Datacenters
        .OrderBy(one => one.IsProblem ? Array.IndexOf(WorstFirst, one.State) : int.MaxValue);

    private static IReadOnlyList<NodeJson> GatesOf(ClusterJson cluster) =>
    [
        .. from gate in cluster.Gates
           let isMissing = cluster.Missing.Contains(gate)
           orderby !isMissing
           select new NodeJson(gate, "gate", isMissing ? NodeJson.Silent : "up")
           {
               IsProblem = isMissing,
               Version = gate == cluster.Gate ? NodeJson.Older : null,
               LastContact = isMissing ? null : Duration.Zero,
           },
    ];

    private static DatacenterJson WithState(DatacenterJson datacenter, IReadOnlyList<NodeJson> managers)
    {
        var contact = managers.Min(manager => manager.LastContact) ?? datacenter.Heard?.Age;
        var isHeard = managers.Count > 0
            ? managers.Any(manager => manager.State != NodeJson.Silent)
            : contact <= CapacityConfig.Default.StalenessThreshold;
        var isLed = managers.Count == 0
            || managers.Any(manager => manager is { Leads: true, State: not NodeJson.NoQuorum });
        var state = !isHeard ? Gone
            : !isLed ? NoLeader
            : datacenter.Heard?.Workers == 0 ? NoWorkers
            : NodeJson.WordOf(datacenter.Health?.State ?? DatacenterHealth.Healthy);
        return datacenter with
        {
            State = state,
            IsProblem = state is not ("healthy" or "busy"),
            LastContact = contact,
        };
    }

    private static IEnumerable<string> ProblemsOf(ClusterJson cluster, IReadOnlyList<NodeJson> nodes)
    {
        foreach (var same in InOrder(cluster).Where(one => one.IsProblem).GroupBy(one => one.State!))
            yield return Sentence("datacenter ", "datacenters", [.. same.Select(one => one.Name)], same.Key);

        var leaderless = cluster.Replicas.SelectMany(gate => gate.Groups).GroupBy(replica => replica.Group)
            .Count(group => group.All(replica => replica.Fence is null));
        // The managers of a datacenter that is gone are no news.
        var gone = cluster.Datacenters.Where(one => one.State == Gone).Select(one => one.Name).ToList();
        var troubled = nodes.Where(node => node.IsProblem && !gone.Contains(node.Datacenter!));
        foreach (var same in troubled.GroupBy(node => (node.Role, node.State)))
            yield return Sentence("", $"{same.Key.Role}s", [.. same.Select(node => node.Id)], same.Key.State);
        if (leaderless > 0)
            yield return $"{leaderless} ledger {(leaderless == 1 ? "group has" : "groups have")} no leader";
    }

    private static string Sentence(string one, string many, IReadOnlyList<string> names, string state)
    {
        var (singular, plural) = state switch
        {
            NoLeader => ("has no leader", "have no leader"),
            NoWorkers => ("has no workers", "have no workers"),
            NodeJson.NoQuorum => ("reaches no quorum", "reach no quorum"),
            "diskFull" => ("has a full disk", "have a full disk"),
            "overBudget" => ("is overloaded", "are overloaded"),
            "pressed" => ("is short of CPU or memory", "are short of CPU or memory"),
            _ => ($"is {state}", $"are {state}"),
        };
        if (names.Count == 1) return $"{one}{names[0]} {singular}";
        var more = names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "";
        return $"{names.Count} {many} {plural} ({string.Join(", ", names.Take(NamedMax))}{more})";
    }
}
