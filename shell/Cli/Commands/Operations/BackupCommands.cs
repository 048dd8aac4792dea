using System.CommandLine;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Copies the data of gates and managers, and makes new ones from copies.</summary>
internal static class BackupCommands
{
    private const string BackupHelp = """
        Run it on the host of each gate, and keep the copies on other disks. The gates have all jobs and
        results. Back up a manager only when the others of its datacenter have lost their data.
        'hyperscale restore' makes new nodes from the copies.

        Each copy has the checksums of its files. Use --check after you have moved it.

        Examples:
          hyperscale backup --config gate-1.json /backups/gate-1-monday
          hyperscale backup --check /backups/gate-*-monday
        """;

    public static Command CreateBackup(CliContext context)
    {
        var config = new Option<string?>("--config")
        {
            HelpName = "FILE",
            Description = "The node's configuration file",
        };
        var check = new Option<bool>("--check")
        {
            Description = "Check that existing copies are whole, and count their jobs; change nothing",
        };
        var places = new Argument<string[]>("DIR")
        {
            Description = "A new directory for the copy, or the copies to check",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new DescribedCommand(
            "backup", "Copy the data of a gate or manager, which may run", BackupHelp)
        {
            config, check, places,
        };
        command.SetAction(parsed =>
        {
            var (file, given) = (parsed.GetValue(config), parsed.GetRequiredValue(places));
            if (parsed.GetValue(check)) return (int)Check(given, context);
            return file is not null && given is [var into]
                ? (int)BackUp(Read(file), into, context)
                : throw new CliException(ExitCode.Usage, "give --config FILE and one directory, or --check");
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

            It refuses a copy with a damaged log. After an error or an interruption, run it again.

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

    private static ExitCode BackUp(NodeSettings node, string into, CliContext context)
    {
        var copy = NodeBackup.Copy(node, into);
        if (!DataDirectory.IsInUse(node.DataDirectory))
            context.WriteNews($"{node.Id} does not run, so the copy lacks what the others did since");
        context.Out.WriteLine($"{node.Id}: copied {node.DataDirectory} to {into}, with {copy.Count}");
        if (copy.Missing.Count > 0)
        {
            TellMissing(copy.Missing, context);
            throw new CliException(
                ExitCode.Usage,
                $"{into} is complete except for these files. Keep it, and back up the other gates: a restore "
                + $"takes each file from any copy. Check the disk of {node.Id}");
        }

        if (BackupStamp.Write(node.DataDirectory) is { } fault)
            context.WriteError($"warning: {node.Id} cannot tell its monitoring of this backup: {fault}");
        return ExitCode.Ok;
    }

    private static ExitCode Check(string[] backups, CliContext context)
    {
        var isWhole = true;
        foreach (var backup in backups)
        {
            try
            {
                isWhole &= TellChecked(NodeBackup.Check(backup), context);
            }
            // The others are still checked.
            catch (DataDirectoryException e)
            {
                context.WriteError(e.Message);
                isWhole = false;
            }
        }

        return isWhole ? ExitCode.Ok : ExitCode.Usage;
    }

    private static bool TellChecked(NodeCopy copy, CliContext context)
    {
        var (place, missing) = (copy.Directory.Place, copy.Missing);
        var state = missing.Count > 0 ? "lacks files"
            : BackupManifest.IsIn(copy.Directory) ? "is whole"
            : "can be read, but its release wrote no checksums";
        context.Out.WriteLine($"{place} {state}: {copy.Count} of {copy.Node.Owner}");
        TellMissing(missing, context);
        return missing.Count == 0;
    }

    private static ExitCode Restore(List<NodeSettings> nodes, string[] copies, CliContext context)
    {
        if (nodes.Find(node => node.Role != nodes[0].Role) is { } other)
            throw new CliException(
                ExitCode.Usage, $"{nodes[0].Id} and {other.Id} have different roles; restore them apart");

        var restored = NodeBackup.Restore(nodes, copies);
        foreach (var warning in restored.Warnings) context.Error.WriteLine($"warning: {warning}");
        foreach (var node in nodes) context.Out.WriteLine($"{node.Id}: restored {node.DataDirectory}");
        context.Out.WriteLine($"The copies have {restored.Count}.");
        if (restored.Held.Count > 0) DrawHeld(restored.Held, context);
        if (restored.Missing.Count == 0) return ExitCode.Ok;

        TellMissing(restored.Missing, context);
        throw new CliException(
            ExitCode.Usage,
            "no copy has these files intact. The gates are restored, but cannot read or run the jobs that "
            + "need them. If another backup has the files, add it and run the command again");
    }

    private static void TellMissing(IReadOnlyList<FileId> files, CliContext context)
    {
        foreach (var file in files)
            context.Error.WriteLine($"{WalFiles.JobFiles}/{file.Name} is missing or damaged");
    }

    private static void DrawHeld(IReadOnlyList<JobSummary> held, CliContext context)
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
