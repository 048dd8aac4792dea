using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hyperscale.Det.Shell.Cli.Commands;
using Hyperscale.Det.Shell.Cli.Library;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>The commands of <c>hyperscale</c>, and how their errors are reported.</summary>
public static class CliProgram
{
    /// <summary>Runs a command line; the result is the process's exit code.</summary>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CliContext context)
    {
        if (arguments is [TestClusterCommand.Name, _, _, _, ..])
            return await TryAsync(() => TestClusterCommand.RunAsync(arguments, context), false, context);
        var verbose = new Option<bool>("--verbose")
        {
            Description = "Show more: every change of a job, whole results, debug logs, and stack traces",
            Recursive = true,
        };
        // By default "@x" means "read arguments from file x". Here it is plain text: keys may begin with @.
        var parsed = CreateRoot(context, verbose).Parse(
            arguments is [] ? ["--help"] : arguments,
            new ParserConfiguration { ResponseFileTokenReplacer = null });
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
        var configuration = new InvocationConfiguration
        {
            Output = context.Out,
            Error = context.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        var code = await TryAsync(() => parsed.InvokeAsync(configuration), parsed.GetValue(verbose), context);
        // A script that lost its arguments must not seem to succeed.
        return arguments is [] ? (int)ExitCode.Usage : code;
    }

    private static async Task<int> TryAsync(Func<Task<int>> command, bool isVerbose, CliContext context)
    {
        try
        {
            return await command();
        }
        catch (Exception e)
        {
            return (int)Tell(e, isVerbose, context);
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
        var root = new RootCommand("Run load tests in several datacenters and get one merged result.");
        var groups = CommandGroup.All(context, verbose);
        foreach (var command in groups.SelectMany(group => group.Commands)) root.Add(command);
        root.Add(verbose);
        foreach (var help in root.Options.OfType<HelpOption>())
            help.Action = new FullHelp((HelpAction)help.Action!, groups);
        VersionCommand.AddTo(root, context);
        Offers.AddTo(root);
        return root;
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
                errors.Add("the command has a word too many; write --var NAME=VALUE, in quotes with spaces");
        }

        foreach (var error in errors) context.WriteError(error.ReplaceLineEndings(" "));
        return (int)ExitCode.Usage;
    }
}
