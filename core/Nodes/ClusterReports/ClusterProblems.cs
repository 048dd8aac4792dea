using System.Collections.Immutable;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.ClusterReports;

public enum ClusterVerdict : byte { Fine, NotKnown, Problem }

/// <summary>Sums a cluster up for operators: the state of each datacenter, and what is wrong.</summary>
public static class ClusterProblems
{
    public const string Gone = "gone";
    public const string NoLeader = "noLeader";
    private const string NoWorkers = "noWorkers";
    private const int NamedMax = 3;

    private static readonly ImmutableArray<string?> WorstFirst =
        [Gone, NoLeader, NoWorkers, "unhealthy", "degraded"];

    /// <param name="findings">The gates' problems with jobs and files.</param>
    public static ClusterJson Add(ClusterJson cluster, IReadOnlyList<string>? findings = null)
    {
        var nodes = cluster.Nodes;
        var managers = nodes.Where(node => node.Role == "manager").ToLookup(node => node.Datacenter);
        nodes = [.. nodes.Select(node => WithoutBlame(node, managers[node.Datacenter]))];
        cluster = cluster with
        {
            Nodes = nodes,
            Datacenters = [.. cluster.Datacenters.Select(one => WithState(one, [.. managers[one.Name]]))],
        };
        List<string> unknown = [.. ListUnknown(cluster, nodes)];
        return cluster with
        {
            Problems = [.. ProblemsOf(cluster, nodes), .. findings ?? [], .. unknown],
            Unknown = unknown,
        };
    }

    public static ClusterVerdict Judge(ClusterJson cluster)
    {
        if (cluster.Problems.Count > cluster.Unknown.Count) return ClusterVerdict.Problem;
        return cluster.Unknown.Count == 0 ? ClusterVerdict.Fine : ClusterVerdict.NotKnown;
    }

    /// <summary>The datacenters, problems first. The JSON keeps the order of the topology.</summary>
    public static IEnumerable<DatacenterJson> InOrder(ClusterJson cluster) => cluster.Datacenters
        .OrderBy(one => one.IsProblem ? WorstFirst.IndexOf(one.State) : int.MaxValue);

    /// <summary>How many ledger groups there are, and how many have a leader. A gate without a quorum only
    /// believes that it leads.</summary>
    public static (int All, int Led) GroupsOf(ClusterJson cluster)
    {
        var nodes = cluster.Nodes;
        var groups = from gate in cluster.Replicas
                     let isAlone = nodes.Any(n => n.Id == gate.Gate && n.State == NodeJson.NoQuorum)
                     from replica in gate.Groups
                     group replica.Fence is not null && !isAlone by replica.Group;
        return (groups.Count(), groups.Count(leads => leads.Contains(true)));
    }

    /// <summary>A leader that is cut off from workers cannot tell whether they are well.</summary>
    private static NodeJson WithoutBlame(NodeJson node, IEnumerable<NodeJson> managers) =>
        node is { Role: "worker", State: NodeJson.Silent }
        && managers.Any(manager => manager is { Leads: true, State: NodeReport.CutOff })
            ? node with { State = NodeJson.Unknown, IsProblem = false }
            : node;

    private static DatacenterJson WithState(DatacenterJson datacenter, IReadOnlyList<NodeJson> managers)
    {
        var contact = managers.Min(manager => manager.LastContact) ?? datacenter.Heard?.Age;
        var isHeard = managers.Count > 0
            ? managers.Any(manager => manager.State != NodeJson.Silent)
            : contact <= CapacityConfig.Default.HeartbeatInterval * 2;
        var isLed = managers.Count == 0
            || managers.Any(manager => manager is { Leads: true, State: not NodeJson.NoQuorum });
        var state = !isHeard ? Gone
            : !isLed ? NoLeader
            : datacenter.Heard?.Workers == 0 ? NoWorkers
            : datacenter.Health is { } health ? NodeJson.WordOf(health.State)
            : "up";
        var isWell = state is "healthy" or "busy" or "up";
        // The gate has just started, and what it has not heard yet may explain the rest.
        var isOpen = !isWell && managers.Any(manager => manager.State == NodeJson.Unknown);
        return datacenter with
        {
            State = isOpen ? NodeJson.Unknown : state,
            IsProblem = !isWell && !isOpen,
            LastContact = contact,
        };
    }

    private static IEnumerable<string> ProblemsOf(ClusterJson cluster, IReadOnlyList<NodeJson> nodes)
    {
        var stuck = nodes.Where(node => node.State == NodeReport.NeedsRepair).ToList();
        foreach (var advice in stuck.Select(node => node.Note).OfType<string>().Distinct())
            yield return advice;
        // Early, because then the other problems may only be what this gate cannot see.
        var alone = nodes.FirstOrDefault(node => node.Id == cluster.Gate && node.State == NodeJson.NoQuorum);
        if (alone is not null) yield return Sentence("", "", [alone.Id], alone.State);
        foreach (var same in InOrder(cluster).Where(one => one.IsProblem).GroupBy(one => one.State))
        {
            Invariant.Holds(same.Key is not null);
            yield return Sentence("datacenter ", "datacenters", [.. same.Select(one => one.Name)], same.Key);
        }

        // The managers of a datacenter that is gone are no news.
        var gone = cluster.Datacenters.Where(one => one.State == Gone).Select(one => one.Name).ToList();
        var troubled = nodes.Except(stuck).Where(node => node.IsProblem && node != alone)
            .Where(node => node.Datacenter is null || !gone.Contains(node.Datacenter))
            .Where(node => node.State != node.Certificate?.Problem && node.State != NodeJson.Crashed);
        foreach (var same in troubled.GroupBy(node => (node.Role, node.State)))
            yield return Sentence("", $"{same.Key.Role}s", [.. same.Select(node => node.Id)], same.Key.State);
        if (nodes.Where(node => node.Crashes is not null).ToList() is [_, ..] crashed)
            yield return DescribeCrashes(crashed);
        var (groups, led) = GroupsOf(cluster);
        if (groups - led is var leaderless and > 0)
            yield return $"{leaderless} ledger {(leaderless == 1 ? "group has" : "groups have")} no leader";
        foreach (var same in nodes.GroupBy(node => node.Certificate?.Problem))
        {
            if (same.Key is null) continue;
            var certificates = same.Select(node => node.Certificate).OfType<CertificateJson>();
            yield return Sentence("", "nodes", [.. same.Select(node => node.Id)], same.Key)
                + $": {CertificateJson.Until(certificates)}";
        }
    }

    /// <summary>A script must not take what the gate has not heard for a healthy cluster.</summary>
    private static IEnumerable<string> ListUnknown(ClusterJson cluster, IReadOnlyList<NodeJson> nodes)
    {
        var byDatacenter = nodes.ToLookup(node => node.Datacenter);
        var open = cluster.Datacenters.Where(one => !one.IsProblem).ToList();
        var unheard = open.SelectMany(one => byDatacenter[one.Name])
            .Where(node => node.State == NodeJson.Unknown).Select(node => node.Id).ToList();
        unheard.AddRange(
            from datacenter in open
            let own = byDatacenter[datacenter.Name]
            where own.Any(node => node.Leads)
            where datacenter.Heard?.Workers > 0 && own.All(node => node.Role != "worker")
            select $"the workers of {datacenter.Name}");
        if (unheard.Count > 0) yield return $"{cluster.Gate} has no news of {Join(unheard)}";
    }

    private static string Join(IReadOnlyList<string> names) => string.Join(", ", names.Take(NamedMax))
        + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");

    private static string DescribeCrashes(List<NodeJson> nodes)
    {
        var jobs = nodes.SelectMany(node => node.Crashes ?? []).Select(crash => crash.Job).OfType<JobId>()
            .Distinct().Select(job => $"job {job}").ToList();
        return Sentence("", "nodes", [.. nodes.Select(node => node.Id)], NodeJson.Crashed)
            + (jobs.Count > 0 ? $" while driving {Join(jobs)}" : "")
            + ": the log names the crash report";
    }

    private static string Sentence(string one, string many, IReadOnlyList<string> names, string state)
    {
        var (singular, plural) = state switch
        {
            NoLeader => ("has no leader", "have no leader"),
            NoWorkers => ("has no workers", "have no workers"),
            NodeJson.NoQuorum => ("reaches no quorum", "reach no quorum"),
            NodeJson.Crashed => ("stopped at an internal error", "stopped at an internal error"),
            "diskFull" => ("has a full disk", "have a full disk"),
            NodeReport.DiskHangs => ("has a disk that hangs", "have a disk that hangs"),
            NodeReport.Failing => ("fails work that others can run", "fail work that others can run"),
            NodeReport.CatchingUp => ("is catching up", "are catching up"),
            NodeReport.WrongClock => ("has a wrong clock", "have a wrong clock"),
            NodeReport.CutOff when many == "gates" =>
                ("is cut off from datacenters", "are cut off from datacenters"),
            NodeReport.CutOff => ("is cut off from workers", "are cut off from workers"),
            CertificateJson.Ends => ("needs a new certificate", "need new certificates"),
            CertificateJson.NotRenewed => ("cannot renew its certificate", "cannot renew their certificates"),
            CertificateJson.AuthorityEnds =>
                ("needs a new certificate authority", "need a new certificate authority"),
            "overBudget" => ("is overloaded", "are overloaded"),
            "pressed" => ("is short of CPU or memory", "are short of CPU or memory"),
            _ => ($"is {state}", $"are {state}"),
        };
        return names.Count == 1
            ? $"{one}{names[0]} {singular}"
            : $"{names.Count} {many} {plural} ({Join(names)})";
    }
}
