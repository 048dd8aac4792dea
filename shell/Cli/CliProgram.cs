using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Commands;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Commands.Operations;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Config;
using Hyperscale.Det.Shell.Http;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Terminal;
using Hyperscale.Det.Shell.Transport;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>The commands of <c>hyperscale</c>, and how their errors are reported.</summary>
public static class CliProgram
{
    internal const string More = """
        Run a first job. This starts a small cluster and a test server for it:
          hyperscale run shell/examples/http.json

        Start a cluster, a test server and a job, each in its own terminal:
          hyperscale dev
          hyperscale target --port 8080
          hyperscale submit job.yaml --target http://127.0.0.1:8080 --wait

        Exit codes:
          0 ok   1 internal error   2 wrong usage or invalid job   3 job failed   4 job cancelled
          5 no cluster reachable   6 the result crossed a threshold of the job
          7 inconclusive: too much of the load was not sent or is unknown

        Environment variables:
          NO_COLOR         if set, there are no colors
          XDG_STATE_HOME   where 'submit' and 'limit' remember their keys; ~/.local/state by default
          Nodes also read settings, such as RETRY_BUDGET_DEFAULT: see shell/docs/settings.md
        """;

    /// <summary>Runs a command line; the result is the process's exit code.</summary>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CliContext context)
    {
        var verbose = new Option<bool>("--verbose")
        {
            Description = "Show more: every change of a job, whole results, debug logs, and stack traces",
            Recursive = true,
        };
        // By default "@x" means "read arguments from file x". Here it is plain text: keys may begin with @.
        var parsed = CreateRoot(context, verbose).Parse(
            arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        var isNode = parsed.CommandResult.Command.Name is "gate" or "manager" or "worker" or "up" or "dev";
        context = context with { HasJsonErrors = isNode && LogLine.IsJson };
        var lack = OperatingSystem.IsLinux()
            ? CryptoCommands.RefusalOf(parsed)
            : LinuxCommands.RefusalOf(parsed);
        if ((PlatformSetting.Fault ?? LogLine.Fault ?? lack) is { } refusal)
        {
            context.WriteError(refusal);
            return (int)ExitCode.Usage;
        }

        if (parsed.Action is ParseErrorAction) return RefuseArguments(parsed, context);
        try
        {
            var configuration = new InvocationConfiguration
            {
                Output = context.Out,
                Error = context.Error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            };
            return await parsed.InvokeAsync(configuration);
        }
        catch (Exception e)
        {
            return (int)Tell(e, parsed.GetValue(verbose), context);
        }
    }

    /// <summary>Prints what went wrong and returns the exit code for it.</summary>
    private static ExitCode Tell(Exception exception, bool isVerbose, CliContext context)
    {
        switch (exception)
        {
            case CliException e:
                foreach (var message in e.Messages) context.WriteError(message);
                return e.Code;
            case ConfigException e:
                foreach (var line in e.Message.Split('\n')) context.WriteError(line);
                return ExitCode.Usage;
            // The user can fix these: an address in use, a directory without write permission.
            case AddressException or ApiListenException or DataDirectoryException:
                context.WriteError(exception.Message);
                return ExitCode.Usage;
            case DiskFailureException e:
                context.WriteError($"the disk failed: {e.Message}");
                return ExitCode.InternalError;
            case TimeoutException e:
                context.WriteError($"no cluster reachable: {e.Message}");
                return ExitCode.Unreachable;
            default:
                context.WriteError($"internal error: {exception.Message}", isVerbose ? $"{exception}" : null);
                if (!isVerbose) context.WriteError("add --verbose to see the stack trace");
                return ExitCode.InternalError;
        }
    }

    private static RootCommand CreateRoot(CliContext context, Option<bool> verbose)
    {
        var root = new RootCommand("Run load tests in several datacenters and get one merged result.")
        {
            RunCommand.Create(context, verbose),
            SubmitCommand.Create(context, verbose),
            LimitCommand.Create(context, verbose),
            StatusCommand.Create(context, verbose),
            ExplainCommand.Create(context),
            RouteCommand.Create(context),
            WatchCommand.Create(context, verbose),
            JobsCommand.Create(context),
            CancelCommand.Create(context),
            ResumeCommand.Create(context),
            ReportCommand.Create(context),
            CompareCommand.Create(context),
            NewCommand.Create(context),
            ConvertCommand.Create(context),
            ValidateCommand.Create(context),
            PreviewCommand.Create(context),
            TryCommand.Create(context, verbose),
            SchemaCommand.Create(context),
            DoctorCommand.Create(context),
            CompletionCommand.Create(context),
            ConfigCommand.Create(context),
            TargetCommand.Create(context),
            DevCommand.Create(context, verbose),
            SetupCommand.Create(context),
            UpCommand.Create(context, verbose),
            TokenCommand.Create(context),
            JoinTokenCommand.Create(context),
            DiskCommands.CreateInit(context),
            DiskCommands.CreateRecover(context),
            CertsCommand.Create(context),
            BackupCommands.CreateBackup(context),
            BackupCommands.CreateRestore(context),
            ResizeCommand.Create(context),
            DrainCommand.Create(context),
            StopLoadCommand.Create(context),
            NodeCommand.Create(NodeRole.Gate, context, verbose),
            NodeCommand.Create(NodeRole.Manager, context, verbose),
            NodeCommand.Create(NodeRole.Worker, context, verbose),
            verbose,
        };
        AddWhatAllShare(root, context);
        return root;
    }

    private static void AddWhatAllShare(RootCommand root, CliContext context)
    {
        foreach (var asking in root.Subcommands.Where(SharedOptions.HasGates))
            asking.Add(SharedOptions.Authority);
        foreach (var help in root.Options.OfType<HelpOption>())
            help.Action = new FullHelp((HelpAction)help.Action!);
        VersionCommand.AddTo(root, context);
        Offers.AddTo(root);
    }

    private static int RefuseArguments(ParseResult parsed, CliContext context)
    {
        // The parser reports an unknown command twice.
        var command = parsed.CommandResult.Command;
        var errors = parsed.Errors.Select(error => error.Message).Distinct(StringComparer.Ordinal).ToList();
        if (command is RootCommand)
        {
            var name = parsed.UnmatchedTokens is [var first, ..] ? first : null;
            var known = string.Join(", ", command.Subcommands.Select(sub => sub.Name));
            errors = [name is null
                ? $"no command given; use one of {known}; 'hyperscale --help' explains them"
                : $"unknown command '{name}'; use one of {known}"];
        }
        else if (parsed.Tokens.Any(token => token.Value.StartsWith("--var", StringComparison.Ordinal))
            || parsed.UnmatchedTokens.Any(word => word.Contains('=') && !word.StartsWith('-')))
        {
            // A word that is left over can be a part of a secret.
            var hidden = errors.RemoveAll(error => parsed.UnmatchedTokens.Any(word =>
                !word.StartsWith('-') && error.Contains($"'{word}'", StringComparison.Ordinal)));
            if (hidden > 0)
                errors.Add("the command has a word too many; write --var NAME=VALUE, in quotes with blanks");
        }

        foreach (var error in errors) context.WriteError(error.ReplaceLineEndings(" "));
        return (int)ExitCode.Usage;
    }
}
