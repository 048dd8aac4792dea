using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Config;
using Hyperscale.Det.Shell.Journals;
using Hyperscale.Det.Shell.Security;
using Hyperscale.Det.Shell.Serving;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>One node of a cluster of several processes.</summary>
internal static class NodeCommand
{
    public static Command Create(NodeRole role, CliContext context, Option<bool> verbose)
    {
        var name = Figures.Word(role);
        var config = new Option<string>("--config")
        {
            HelpName = "FILE",
            Description = "The node's configuration file",
            Required = true,
        };
        var journal = new Option<string?>("--journal")
        {
            HelpName = "FILE",
            Description = "Record the node's inputs for a bug report; they contain the secrets of jobs",
        };
        var journalMax = OptionParsers.Whole(
            "--journal-max", 1, 1_000_000, 1024, "Stop recording when the journal has this many MiB");
        var command = new DescribedCommand(name, $"Run one {name} of a cluster", $$"""
            Runs until SIGINT or SIGTERM. Then it takes no new work, ends its work for at most the time of
            DRAIN_TIMEOUT_SECONDS (5s by default), and stops. A second signal ends it at once; this loses no
            data. It logs to standard error. Environment variables count before the settings in the file.

            Examples:
              hyperscale {{name}} --config shell/examples/cluster/{{name}}-1.json
            """)
        {
            config,
            journal,
            journalMax,
        };
        command.SetAction((parsed, _) => RunAsync(
            role, parsed.GetRequiredValue(config), (parsed.GetValue(journal), parsed.GetValue(journalMax)),
            parsed.GetValue(verbose), context));
        return command;
    }

    private static async Task<int> RunAsync(
        NodeRole role, string file, (string? Path, int MibMax) journal, bool isVerbose, CliContext context)
    {
        var settings = NodeSettingsReader.Read(file);
        var (found, wanted) = (Figures.Word(settings.Role), Figures.Word(role));
        if (settings.Role != role)
            throw new CliException(
                ExitCode.Usage,
                $"{file}: $.role: is '{found}', not '{wanted}'; use 'hyperscale {found}' for this file");
        using var interrupts = Interrupts.Listen();
        using var logs = NodeLogging.Create(isVerbose, LogLevel.Information);
        var logger = logs.CreateLogger("hyperscale");
        Exposure.Check(settings, file, logger);
        using var writer = journal.Path is { } path
            ? JournalWriter.Open(path, journal.MibMax * 1024L * 1024, settings.Id, logger)
            : null;
        await using var node = await ServedNode.StartAsync(settings, logger, writer);
        context.Out.WriteLine($"{settings.Id}: ready{(node.Url is { } url ? $", serving {url}" : "")}");
        await Task.WhenAny(interrupts.UntilAskedAsync(), node.Completion);
        await node.DrainAsync();
        // A node that failed has said why in its log.
        return (int)(node.Completion.IsFaulted ? ExitCode.InternalError : ExitCode.Ok);
    }
}
