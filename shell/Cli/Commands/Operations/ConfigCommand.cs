using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Checks configuration files without starting a node.</summary>
internal static class ConfigCommand
{
    public static Command Create(CliContext context)
    {
        var files = new Argument<string[]>("FILE")
        {
            Description = "Configuration files of nodes of one cluster",
            Arity = ArgumentArity.OneOrMore,
        };
        var check = new DescribedCommand("check", "Check configuration files without starting a node", """
            Lists every error with its place and what is allowed there. Also compares the files: all nodes of
            a cluster need the same topology, and each its own id. What limits clients and jobs must be in the
            files of all gates or workers. If a node's data directory is on this host, the topology must fit
            its data, and you must be allowed to read it. It warns if this host lacks the user in
            commands.user. The exit code is 0 if all is well, else 2.

            Examples:
              hyperscale config check gate-1.json
              hyperscale config check {gate,manager,worker}-*.json
            """)
        {
            files,
        };
        check.SetAction(parsed => Check(parsed.GetRequiredValue(files), context));
        return new DescribedCommand("config", "Check the configuration files of nodes", """
            Examples:
              hyperscale config check gate-1.json
            """)
        {
            check,
        };
    }

    private static int Check(IReadOnlyList<string> files, CliContext context)
    {
        var faults = new List<string>();
        var nodes = new List<(string File, NodeSettings Node)>();
        foreach (var file in files)
        {
            try
            {
                nodes.Add((file, NodeSettingsReader.Read(file)));
            }
            catch (ConfigException e)
            {
                faults.AddRange(e.Message.Split('\n'));
            }
        }

        for (var i = 1; i < nodes.Count; i++) faults.AddRange(Differences(nodes[0], nodes[i]));
        foreach (var same in nodes.GroupBy(node => node.Node.Id).Where(same => same.Count() > 1))
            faults.Add($"{same.Last().File}: $.nodeId: '{same.Key}' is also the id in {same.First().File}; "
                + "give every node its own id");
        faults.AddRange(nodes.SelectMany(node => Exposure.ListRefusals(node.Node, node.File)));
        faults.AddRange(LeftOut(nodes, "tokens", [NodeRole.Gate], node => node.AsksForTokens));
        faults.AddRange(LeftOut(
            nodes, "allowedTargets", [NodeRole.Gate, NodeRole.Worker],
            node => node.AllowedTargets is not null));
        faults.AddRange(LeftOut(nodes, "commands", [NodeRole.Worker], node => node.Commands is not null));
        faults.AddRange(nodes.Select(node => Misfit(node.File, node.Node)).OfType<string>());
        // Only a warning, because the file may be for another host.
        foreach (var (file, node) in nodes)
            if (WorkloadRules.MissingUser(node) is { } missing)
                context.WriteError($"warning: {file}: the worker would not start here: {missing}");
        foreach (var fault in faults) context.WriteError(fault);
        if (faults.Count > 0) return (int)ExitCode.Usage;
        context.Out.WriteLine($"ok: {Figures.Counted(nodes.Count, "node")} of cluster "
            + $"'{nodes[0].Node.Topology.ClusterId}'");
        return (int)ExitCode.Ok;
    }

    private static string? Misfit(string file, NodeSettings node)
    {
        try
        {
            return NodeDisk.LayoutRefusal(node) is { } refusal
                ? $"{file}: $.topology: does not fit the data directory {node.DataDirectory}: {refusal}"
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{file}: the topology was not compared with the data in {node.DataDirectory}; run the "
                + $"check as the user of the node: {e.Message}";
        }
    }

    /// <summary>A node without a limit that the others have is a way around it.</summary>
    private static IEnumerable<string> LeftOut(
        IReadOnlyList<(string File, NodeSettings Node)> nodes,
        string field, NodeRole[] roles, Func<NodeSettings, bool> isSet)
    {
        var concerned = nodes.Where(node => roles.Contains(node.Node.Role))
            .ToLookup(node => isSet(node.Node), node => node.File);
        return concerned[true].FirstOrDefault() is { } limited
            ? concerned[false].Select(file =>
                $"{file}: $.{field}: is missing, but {limited} has it; add it, or this node lets "
                + "everything through")
            : [];
    }

    internal static IEnumerable<string> Differences(
        (string File, NodeSettings Node) first, (string File, NodeSettings Node) other) =>
        from parts in Parts(first.Node).Zip(Parts(other.Node))
        where parts.First != parts.Second
        select $"{other.File}: {parts.Second.Path}: is {parts.Second.Text}, but {parts.First.Text} in "
            + $"{first.File}; use the same on all nodes";

    private static IEnumerable<(string Path, string Text)> Parts(NodeSettings node)
    {
        var topology = node.Topology;
        yield return ("$.clusterId", $"'{topology.ClusterId}'");
        yield return ("$.topology.gates", Members(node, topology.Gates));
        yield return (
            "$.topology.datacenters",
            string.Join("; ", topology.Datacenters.Select(datacenter =>
                $"{datacenter.Name}: {Members(node, datacenter.Managers)}")));
        yield return ("$.topology.ledgerGroups", Figures.Count(topology.LedgerGroups));
        yield return ("$.topology.replicasPerGroup", Figures.Count(topology.ReplicasPerGroup));
    }

    private static string Members(NodeSettings node, IReadOnlyList<Kernel.NodeId> members) =>
        string.Join(", ", members.Select(member => $"{member} at {node.Addresses[member]}"));
}
