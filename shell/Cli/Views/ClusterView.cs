using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The problems, datacenters and nodes of a cluster, and on request its ledger groups.</summary>
internal static class ClusterView
{
    private const int HeadlineProblemsMax = 3;

    /// <param name="hasAll">Whether to show every worker, and the health signals of datacenters.</param>
    /// <param name="hasLedger">Whether to show every replica of the gates' ledger groups.</param>
    public static void Draw(ClusterJson cluster, bool hasAll, bool hasLedger, CliContext context)
    {
        context.Out.WriteLine(Figures.Clean($"cluster {cluster.ClusterId}: {Headline(cluster)}"));
        context.Out.WriteLine(Figures.Clean(Summary(cluster)));
        context.Out.WriteLine();
        Screen.Draw(NodeSheets.OfDatacenters(cluster), context);
        foreach (var line in hasAll ? cluster.Datacenters.SelectMany(SignalsOf) : [])
            context.Out.WriteLine(Figures.Clean(line));
        foreach (var line in cluster.Datacenters.SelectMany(
            datacenter => datacenter.Latencies?.Findings ?? []))
            context.Out.WriteLine(Figures.Clean(line));
        context.Out.WriteLine();
        var shown = hasAll ? cluster.Nodes : NodeSheets.Fitting(cluster.Nodes);
        Screen.Draw(NodeSheets.OfNodes(shown, cluster), context);
        foreach (var note in NodeSheets.LeftOut(cluster, shown)) context.Out.WriteLine(Figures.Clean(note));
        if (hasLedger)
        {
            context.Out.WriteLine();
            Screen.Draw(LedgerOf(cluster), context);
        }

        if (cluster.Missing.Count == 0) return;
        context.WriteError($"no answer from {string.Join(", ", cluster.Missing)}");
    }

    /// <summary>Whether a draining node may stop, or why not.</summary>
    public static string Of(DrainingJson node) => $"{node.Node} drains: " + node switch
    {
        { Rest: not "" } => node.Rest,
        { IsIrreplaceable: true } => $"{DrainingNode.KeepData}: no other node can take its place",
        _ => "it may stop now",
    };

    private static string Headline(ClusterJson cluster)
    {
        var problems = cluster.Problems;
        var verdict = ClusterProblems.Judge(cluster);
        if (verdict == ClusterVerdict.Fine) return "no problems";
        if (verdict == ClusterVerdict.NotKnown) return $"not known yet: {string.Join("; ", problems)}";
        var more = problems.Count - HeadlineProblemsMax;
        return string.Join("; ", problems.Take(HeadlineProblemsMax))
            + (more > 0 ? $"; and {Figures.Counted(more, "more problem")}" : "");
    }

    private static string Summary(ClusterJson cluster)
    {
        var (groups, led) = ClusterProblems.GroupsOf(cluster);
        var lag = cluster.Replicas.SelectMany(gate => gate.Groups).Max(replica => (long?)replica.Lag) ?? 0;
        return $"as {cluster.Gate} sees it: {Figures.Counted(cluster.Gates.Count, "gate")}, "
            + $"{Figures.Counted(groups, "ledger group")}, {Figures.Count(led)} led, "
            + $"lag at most {Figures.Count(lag)}";
    }

    private static IEnumerable<string> SignalsOf(DatacenterJson datacenter) =>
        datacenter is { Health: { } health, State: not (ClusterProblems.Gone or ClusterProblems.NoLeader) }
            ? [
                $"datacenter {datacenter.Name}: {Figures.Word(health.State)}",
                .. health.Signals.Select(signal =>
                    $"  {signal.Name}: {Figures.WithReason(Figures.Word(signal.State), signal.Reason)}"),
                .. health.Prediction is var (score, reason)
                    ? [FormattableString.Invariant($"  predicted score: {score:F2}: {reason}")]
                    : (string[])[],
            ]
            : [];

    private static Sheet LedgerOf(ClusterJson cluster) => new(
        [
            new("group", IsNumber: true), new("gate"), new("role"), new("view", IsNumber: true),
            new("commit", IsNumber: true), new("op", IsNumber: true), new("lag", IsNumber: true),
            new("fence", IsNumber: true), new("lease"), new("life", IsNumber: true),
        ],
        from gate in cluster.Replicas
        from replica in gate.Groups
        orderby replica.Group
        select (IReadOnlyList<string>)
        [
            Figures.Count(replica.Group), gate.Gate, replica.Role, Figures.Count(replica.View),
            Figures.Count(replica.Commit), Figures.Count(replica.Op), Figures.Count(replica.Lag),
            replica.Fence is { } fence ? Figures.Count(fence) : Figures.None,
            replica.HasLease ? "yes" : Figures.None, Figures.Count(replica.Life),
        ]);
}
