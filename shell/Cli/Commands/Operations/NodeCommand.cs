using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Joining;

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
            Required = role != NodeRole.Worker,
        };
        var journal = new Option<string?>("--journal")
        {
            HelpName = "FILE",
            Description = "Record the node's inputs for a bug report; they contain whole jobs",
        };
        var journalMax = OptionParsers.Whole(
            "--journal-max", 1, 1_000_000, 1024, "Stop recording when the journal has this many MiB");
        var command = new DescribedCommand(name, $"Run one {name} of a cluster", More(role, name))
        {
            config,
            journal,
            journalMax,
        };
        var join = role == NodeRole.Worker ? new JoinOptions() : null;
        foreach (var option in join?.All ?? []) command.Add(option);
        command.SetAction(async (parsed, _) =>
        {
            var file = parsed.GetValue(config);
            var wish = join?.Read(parsed, hasFile: file is not null);
            using var interrupts = Interrupts.Listen();
            using var logs = NodeLogging.Create(parsed.GetValue(verbose), LogLevel.Information);
            var run = new Run(
                parsed.GetValue(journal), parsed.GetValue(journalMax), interrupts,
                logs.CreateLogger("hyperscale"), context);
            if (wish is not null) return await JoinAsync(wish, run);
            using var addresses = new AddressWatch(file!, Read(file!, role), run.Logger);
            return await DataWait.PassAsync(addresses.Settings, file!, run.Logger, interrupts.Asked)
                ? await ServeAsync(addresses.Settings, null, run)
                : (int)ExitCode.Ok;
        });
        return command;
    }

    /// <summary>Waits only a moment for the line's reader. One that hangs must not keep the node from taking
    /// a signal.</summary>
    public static Task TellReadyAsync(NodeSettings settings, ServedNode node, CliContext context)
    {
        var line = $"{settings.Id}: ready{(node.Url is { } url ? $", serving {url}" : "")}";
        var telling = Task.Run(() => context.WriteNews(line, settings.Id.Name));
        return Task.WhenAny(telling, Task.Delay(TimeSpan.FromSeconds(1)));
    }

    private static string More(NodeRole role, string name) => $$"""
        Runs until SIGINT or SIGTERM. Then it takes no new work, ends its work for at most the time of
        DRAIN_TIMEOUT_SECONDS (5s by default), and stops. A second signal ends it at once; this loses no
        data. It logs to standard error, in JSON with HYPERSCALE_LOG_FORMAT=json.
        Environment variables count before the settings in the file.

        Examples:
          hyperscale {{name}} --config {{name}}-1.json
        """ + (role == NodeRole.Worker
            ? "\n  HYPERSCALE_JOIN_TOKEN=hsj_... hyperscale worker --join https://gate-1.example:8400"
            : "");

    private static NodeSettings Read(string file, NodeRole role)
    {
        var settings = NodeSettingsReader.Read(file);
        var (found, wanted) = (Figures.Word(settings.Role), Figures.Word(role));
        if (settings.Role != role)
            throw new CliException(
                ExitCode.Usage,
                $"{file}: $.role: is '{found}', not '{wanted}'; use 'hyperscale {found}' for this file");
        Exposure.Check(settings, file);
        return settings;
    }

    private static async Task<int> JoinAsync(JoinWish wish, Run run)
    {
        JoinedWorker? worker = null;
        using var ended = new CancellationTokenSource();
        try
        {
            worker = await JoinedWorker.JoinAsync(wish, run.Context.Time, run.Logger, run.Interrupts.Asked);
            return await ServeAsync(worker.Settings, RenewAsync, run);

            Task RenewAsync(ServedNode node) =>
                worker.RenewAsync(() => (node.UnreachablePeers, node.WhyNotReady is null), ended.Token);
        }
        catch (OperationCanceledException) when (run.Interrupts.Asked.IsCancellationRequested)
        {
            return (int)ExitCode.Ok;
        }
        catch (JoinException e)
        {
            throw new CliException(
                e.IsRefusal ? ExitCode.Usage : ExitCode.Unreachable,
                worker is null ? $"cannot join: {e.Message}" : e.Message);
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    /// <param name="renew">Fails when a joined worker must stop; null for other nodes.</param>
    private static async Task<int> ServeAsync(NodeSettings settings, Func<ServedNode, Task>? renew, Run run)
    {
        using var writer = run.Journal is { } path
            ? JournalWriter.Open(path, run.JournalMibMax * 1024L * 1024, settings.Id, run.Logger)
            : null;
        await using var node = await ServedNode.StartAsync(settings, run.Logger, writer);
        await TellReadyAsync(settings, node, run.Context);
        var renewal = renew?.Invoke(node);
        await ServiceNotifier.ReportUntilAsync(
            Task.WhenAny(run.Interrupts.UntilAskedAsync(), node.Completion, renewal ?? node.Completion),
            [node], run.Context.Time, run.Logger);
        await node.DrainAsync();
        if (renewal is { IsFaulted: true }) await renewal;
        return (int)node.ExitCode;
    }

    private sealed record Run(
        string? Journal, int JournalMibMax, Interrupts Interrupts, ILogger Logger, CliContext Context);
}
