using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The health of the datacenters, and the gates with the ledger groups that they keep.</summary>
internal static class ClusterView
{
    public static void Draw(ClusterJson cluster, CliContext context)
    {
        var replicas = cluster.Replicas.SelectMany(gate => gate.Groups).ToList();
        var groups = replicas.Select(replica => replica.Group).Distinct().Count();
        var led = replicas.Where(replica => replica.Fence is not null)
            .Select(replica => replica.Group).Distinct().Count();
        var lag = replicas.Select(replica => replica.Lag).DefaultIfEmpty(0).Max();
        context.Out.WriteLine(
            $"cluster {cluster.ClusterId}: {Figures.Counted(cluster.Gates.Count, "gate")}, "
            + $"{Figures.Counted(groups, "ledger group")}, {Figures.Count(led)} led, "
            + $"lag at most {Figures.Count(lag)}");
        foreach (var line in cluster.Datacenters.SelectMany(LinesOf))
            context.Out.WriteLine(Figures.Clean(line));
        foreach (var node in cluster.Draining) context.Out.WriteLine(Of(node));
        Screen.Draw(SheetOf(cluster), context);
        if (cluster.Missing.Count == 0) return;
        context.WriteError($"no answer from {string.Join(", ", cluster.Missing)}");
    }

    /// <summary>Whether a draining node may stop, or why not.</summary>
    public static string Of(DrainingJson node) => node.Rest.Length == 0
        ? $"{node.Node} drains: it may stop now"
        : $"{node.Node} drains: {node.Rest}";

    private static IEnumerable<string> LinesOf(DatacenterJson datacenter)
    {
        // A gate of an older release tells no health, so only a missing heartbeat is news.
        if (datacenter.Health is not { } health)
            return datacenter.Heard is null ? [$"datacenter {datacenter.Name}: not heard"] : [];
        return
        [
            $"datacenter {datacenter.Name}: {Figures.Word(health.State)}",
            .. health.Signals.Select(signal =>
                $"  {signal.Name}: {Figures.WithReason(Figures.Word(signal.State), signal.Reason)}"),
            .. health.Prediction is var (score, reason)
                ? [FormattableString.Invariant($"  predicted score: {score:F2}: {reason}")]
                : (string[])[],
        ];
    }

    private static Sheet SheetOf(ClusterJson cluster) => new(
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
