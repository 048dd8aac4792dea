using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Prepares a node's disk for a new cluster, or after the old disk was lost.</summary>
internal static class DiskCommands
{
    public static Command CreateInit(CliContext context)
    {
        var config = Configs("Configuration files of the new nodes; workers need no disk and are skipped");
        var keep = new Option<bool>("--keep-existing")
        {
            Description = "Succeed also if a node has already run with its directory, and keep its data",
        };
        var command = new DescribedCommand(
            "init", "Create the data directories of a new cluster's gates and managers", """
            Run this once, before the first start. Without it a gate or manager does not start: an empty
            directory could also mean that a disk was lost. In that case use 'hyperscale recover'.

            It never changes existing data. You can repeat it until a node has started; after that it fails.

            Examples:
              hyperscale init --config gate-1.json --config manager-1.json
              hyperscale init --config {gate,manager}-*.json
            """)
        {
            config, keep,
        };
        command.SetAction(parsed => Init(parsed.GetRequiredValue(config), parsed.GetValue(keep), context));
        return command;
    }

    public static Command CreateRecover(CliContext context)
    {
        var config = new Option<string>("--config")
        {
            HelpName = "FILE",
            Description = "The node's configuration file",
            Required = true,
        };
        var incarnation = new Option<long?>("--incarnation")
        {
            HelpName = "N",
            Description = "Incarnation to start with; must be higher than every earlier one of this node "
                + "[default: one more than the disk says, or a new high number if the disk is empty]",
        };
        var command = new DescribedCommand("recover", "Prepare a node to start after its disk was lost", """
            Stop the node first. Files that are left in its data directory are moved to a subdirectory. Then
            start the node: it copies the ledger from a quorum of the other nodes before it takes part again.
            This works while fewer than half of the nodes that keep the same ledger have lost their disk.
            If more have, the node's log and 'hyperscale status --cluster' say so; see 'hyperscale restore'.

            Examples:
              hyperscale recover --config gate-1.json
            """)
        {
            config, incarnation,
        };
        command.SetAction(parsed => Recover(
            parsed.GetRequiredValue(config), parsed.GetValue(incarnation), context));
        return command;
    }

    private static Option<string[]> Configs(string description) => new("--config")
    {
        HelpName = "FILE",
        Description = description,
        Required = true,
        AllowMultipleArgumentsPerToken = true,
    };

    private static int Init(IReadOnlyList<string> files, bool keepsUsed, CliContext context)
    {
        List<NodeSettings> nodes = [.. files.Select(NodeSettingsReader.Read)];
        var created = NodeDisk.Init(nodes, keepsUsed);
        foreach (var node in nodes)
        {
            if (node.DataDirectory.Length == 0)
            {
                context.Out.WriteLine($"{node.Id}: skipped; a worker needs no disk");
                continue;
            }

            context.Out.WriteLine(created.Contains(node.Id)
                ? $"{node.Id}: created {node.DataDirectory}"
                : $"{node.Id}: kept {node.DataDirectory}; it belongs to this node already");
        }

        return (int)ExitCode.Ok;
    }

    private static int Recover(string file, long? incarnation, CliContext context)
    {
        var node = NodeSettingsReader.Read(file);
        if (node.DataDirectory.Length == 0)
            throw new CliException(
                ExitCode.Usage, $"{node.Id} is a worker and has no disk to recover; just start it again");
        var plan = NodeDisk.Recover(node, incarnation);
        context.Out.WriteLine(
            $"{node.Id}: prepared {node.DataDirectory} with incarnation {plan.Incarnation}; "
            + "now start the node");
        if (plan.Aside is { } aside)
            context.Out.WriteLine($"moved the old files to {Path.Combine(node.DataDirectory, aside)}");
        return (int)ExitCode.Ok;
    }
}
