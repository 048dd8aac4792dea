using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Copies the data of gates and managers, and makes new ones from copies.</summary>
internal static class BackupCommands
{
    public static Command CreateBackup(CliContext context)
    {
        var config = new Option<string>("--config")
        {
            HelpName = "FILE",
            Description = "The node's configuration file",
            Required = true,
        };
        var into = new Argument<string>("DIR") { Description = "A new directory for the copy" };
        var command = new DescribedCommand("backup", "Copy the data of a gate or manager, which may run", """
            Run it on the host of each gate, and keep the copies on other disks. The gates have all jobs and
            results. Back up a manager only when the others of its datacenter have lost their data.
            'hyperscale restore' makes new nodes from the copies.

            Examples:
              hyperscale backup --config gate-1.json /backups/gate-1-monday
            """)
        {
            config, into,
        };
        command.SetAction(parsed =>
        {
            var node = Read(parsed.GetRequiredValue(config));
            var copy = parsed.GetRequiredValue(into);
            var faults = NodeBackup.Copy(node, copy);
            foreach (var fault in faults) context.Error.WriteLine(fault);
            if (faults.Count > 0)
                throw new CliException(
                    ExitCode.Usage,
                    $"{copy} is complete except for these files of ended jobs. Keep it, and back up the "
                    + $"other gates: a restore takes each file from any copy. Check the disk of {node.Id}");
            if (!DataDirectory.IsInUse(node.DataDirectory))
                context.WriteNews($"{node.Id} does not run, so the copy lacks what the others did since");
            context.Out.WriteLine($"{node.Id}: copied {node.DataDirectory} to {copy}");
            return (int)ExitCode.Ok;
        });
        return command;
    }

    public static Command CreateRestore(CliContext context)
    {
        var config = new Option<string[]>("--config")
        {
            HelpName = "FILE",
            Description = "Configuration files of the gates, or of the managers, to restore",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        var from = new Argument<string[]>("DIR")
        {
            Description = "Copies from 'hyperscale backup'; the same ones for every node",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new DescribedCommand("restore", "Make new gates or managers from copies", """
            For nodes that have lost most copies of their data, or must go back in time. The copy of one
            survivor is enough. If only a few nodes have lost their data, use 'hyperscale recover' instead.

            Gates: first write a new clusterId into the files of all nodes. Restore every gate, and run
            'hyperscale init' for the managers. Jobs that were open in the copies are listed and held: they
            send no load until an operator runs 'hyperscale resume'.

            Managers: stop all of the datacenter, and restore each from a fresh copy of the survivor. Their
            jobs go on. No other node needs a change.

            Examples:
              hyperscale restore --config gate-1.json gate-2.json gate-3.json -- /backups/gate-*-monday
            """)
        {
            config, from,
        };
        command.SetAction(parsed => (int)Restore(
            [.. parsed.GetRequiredValue(config).Select(Read)], parsed.GetRequiredValue(from), context));
        return command;
    }

    private static ExitCode Restore(List<NodeSettings> nodes, string[] copies, CliContext context)
    {
        if (nodes.Find(node => node.Role != nodes[0].Role) is { } other)
            throw new CliException(
                ExitCode.Usage, $"{nodes[0].Id} and {other.Id} have different roles; restore them apart");
        var held = new List<JobSummary>();
        IReadOnlyList<string> faults = [];
        if (nodes[0].Role == NodeRole.Gate)
            faults = NodeBackup.Restore(
                nodes, copies, text => context.Error.WriteLine($"warning: {text}"), held.Add);
        else
            NodeBackup.RestoreManagers(nodes, copies, new(context.Time.GetUtcNow().ToUnixTimeMilliseconds()));
        foreach (var node in nodes) context.Out.WriteLine($"{node.Id}: restored {node.DataDirectory}");
        if (held.Count > 0) DrawHeld(held, context);
        foreach (var fault in faults) context.Error.WriteLine(fault);
        if (faults.Count > 0)
            context.Error.WriteLine(
                "warning: no copy has these files intact. The gates work, but cannot read the ended jobs "
                + "in them. If another backup has the files, copy them into 'files' of every gate");
        return ExitCode.Ok;
    }

    private static void DrawHeld(List<JobSummary> held, CliContext context)
    {
        context.Out.WriteLine("These jobs were open in the copies. They are held, and send no load:");
        foreach (var job in held.OrderBy(job => job.Submitted))
        {
            var owner = job.Owner is { } name ? $" of {name}" : "";
            context.Out.WriteLine(Figures.Clean(
                $"  {job.Id} '{job.Name}'{owner}, submitted {Figures.Time(job.Submitted)}, "
                + $"was {Figures.Word(job.State)}"));
        }

        context.Out.WriteLine(
            "Once the cluster runs, use 'hyperscale resume ID' to run a job from its beginning, or "
            + "'hyperscale cancel ID'. A resumed job sends its counter values and unique rows again. "
            + "A cancelled job sends no after steps.");
    }

    private static NodeSettings Read(string file)
    {
        var node = NodeSettingsReader.Read(file);
        return node.Role != NodeRole.Worker
            ? node
            : throw new CliException(
                ExitCode.Usage, $"{file}: $.role: a worker has no data; use the file of a gate or manager");
    }
}
