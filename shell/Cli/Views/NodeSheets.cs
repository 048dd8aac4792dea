using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The tables of a cluster's datacenters and nodes.</summary>
internal static class NodeSheets
{
    /// <summary>With more workers, only those that need attention are shown, and at most this many.</summary>
    private const int WorkersMax = 20;

    private static readonly SheetColumn[] Use =
    [
        new("cores", IsNumber: true), new("cpu", IsNumber: true), new("memory", IsNumber: true),
        new("contact", IsNumber: true), new("note"),
    ];

    public static Sheet OfDatacenters(ClusterJson cluster) => new(
        [new("datacenter"), new("state"), new("version"), new("workers", IsNumber: true), .. Use],
        ClusterProblems.InOrder(cluster).Select(datacenter => RowOf(datacenter, cluster.Nodes)));

    public static Sheet OfNodes(IEnumerable<NodeJson> nodes, ClusterJson cluster) => new(
        [new("node"), new("role"), new("datacenter"), new("state"), new("version"), .. Use],
        from node in nodes
        select (IReadOnlyList<string>)
        [
            node.Id, node.Role, node.Datacenter ?? Figures.None, Words(node.State),
            node.Version ?? Figures.None, Cores(node.CoresUsed, node.Cores), Percent(node.CpuPressure),
            Percent(node.MemoryPressure), Ago(node.LastContact), node.Note ?? LeadOf(node, cluster),
        ]);

    /// <summary>All gates and managers, and the workers that fit on a screen.</summary>
    public static IReadOnlyList<NodeJson> Fitting(IReadOnlyList<NodeJson> nodes)
    {
        var workers = nodes.Where(IsWorker).ToList();
        if (workers.Count <= WorkersMax) return nodes;
        var notable = workers.Where(node => node.IsProblem || node.State == "draining")
            .Take(WorkersMax).ToList();
        return [.. nodes.Where(node => !IsWorker(node) || notable.Contains(node))];
    }

    /// <summary>Says which workers the table lacks.</summary>
    public static IEnumerable<string> LeftOut(ClusterJson cluster, IReadOnlyList<NodeJson> shown)
    {
        var states = cluster.Nodes.Except(shown).CountBy(node => node.State)
            .Select(same => $"{Figures.Count(same.Value)} {Words(same.Key)}").ToList();
        if (states.Count > 0) yield return $"more workers: {string.Join(", ", states)}; --all shows them";
    }

    private static IReadOnlyList<string> RowOf(DatacenterJson datacenter, IReadOnlyList<NodeJson> nodes)
    {
        var versions = nodes.Where(node => node.Datacenter == datacenter.Name && node.State != "stopped")
            .Select(node => node.Version).OfType<string>().Distinct().ToList();
        // Without a leader the numbers are those of an earlier time.
        var led = datacenter.State is ClusterProblems.Gone or ClusterProblems.NoLeader ? null : datacenter;
        var heard = led?.Heard;
        IEnumerable<string> notes =
        [
            .. from signal in led?.Health?.Signals ?? []
               where signal.State != DatacenterHealth.Healthy
               select $"{signal.Name}: {signal.Reason}",
            .. heard?.QueuedWorkflows > 0
                ? [$"{Figures.Counted(heard.QueuedWorkflows, "workflow")} waiting"]
                : (string[])[],
        ];
        return
        [
            datacenter.Name, Words(datacenter.State!),
            versions switch { [] => Figures.None, [var only] => only, _ => "mixed" },
            heard is null ? Figures.None : Figures.Count(heard.Workers),
            Cores(heard?.CoresTotal - heard?.CoresFree, heard?.CoresTotal), Percent(led?.CpuPressure),
            Percent(led?.MemoryPressure), Ago(datacenter.LastContact), string.Join("; ", notes),
        ];
    }

    private static string LeadOf(NodeJson node, ClusterJson cluster) =>
        cluster.Replicas.FirstOrDefault(gate => gate.Gate == node.Id) is { Groups: var groups }
            ? $"leads {Figures.Counted(groups.Count(group => group.Fence is not null), "group")}"
            : node.Leads ? "leads" : "";

    private static bool IsWorker(NodeJson node) => node.Role == "worker";

    private static string Words(string state) =>
        string.Concat(state.Select(c => char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{c}"));

    private static string Cores(int? used, int? total) => total is not { } all
        ? Figures.None
        : $"{(used is { } some ? Figures.Count(some) : Figures.None)}/{Figures.Count(all)}";

    private static string Percent(decimal? share) =>
        share is { } known ? $"{Figures.Count((long)(known * 100))}%" : Figures.None;

    private static string Ago(Duration? age) => age is { } known
        ? $"{Duration.FromSeconds(known.Milliseconds / 1000)} ago"
        : "never";
}
