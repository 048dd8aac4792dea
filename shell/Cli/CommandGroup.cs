using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Commands;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Commands.Operations;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>Commands that the help and the manual list together.</summary>
internal sealed record CommandGroup(string Title, IReadOnlyList<Command> Commands)
{
    /// <summary>Every command; those of testers come first.</summary>
    public static IReadOnlyList<CommandGroup> All(CliContext context, Option<bool> verbose)
    {
        CommandGroup[] all = [.. OfTesters(context, verbose), .. OfOperators(context, verbose)];
        foreach (var asking in all.SelectMany(group => group.Commands).Where(SharedOptions.HasGates))
            asking.Add(SharedOptions.Authority);
        return all;
    }

    /// <summary>A command's name with its arguments.</summary>
    public static string UsageOf(Command command) => string.Join(
        ' ', command.Arguments.Select(UsageOf).Prepend(command.Name));

    private static string UsageOf(Argument argument)
    {
        var name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static CommandGroup[] OfTesters(CliContext context, Option<bool> verbose) =>
    [
        new("Write a job",
        [
            NewCommand.Create(context),
            ConvertCommand.Create(context),
            ValidateCommand.Create(context),
            TryCommand.Create(context, verbose),
            PreviewCommand.Create(context),
        ]),
        new("Run a job",
        [
            RunCommand.Create(context, verbose),
            LimitCommand.Create(context, verbose),
            CompareCommand.Create(context),
        ]),
        new("Use a cluster",
        [
            SubmitCommand.Create(context, verbose),
            JobsCommand.Create(context),
            StatusCommand.Create(context, verbose),
            WatchCommand.Create(context, verbose),
            ReportCommand.Create(context),
            CancelCommand.Create(context),
            ExplainCommand.Create(context),
            RouteCommand.Create(context, verbose),
        ]),
        new("On your machine",
        [
            TargetCommand.Create(context),
            DevCommand.Create(context, verbose),
            TroubleCommand.Create(context),
            DoctorCommand.Create(context),
            SchemaCommand.Create(context),
            CompletionCommand.Create(context),
        ]),
    ];

    private static CommandGroup[] OfOperators(CliContext context, Option<bool> verbose) =>
    [
        new("Set up a cluster",
        [
            SetupCommand.Create(context),
            UpCommand.Create(context, verbose),
            TokenCommand.Create(context),
            JoinTokenCommand.Create(context),
            CertsCommand.Create(context),
            ConfigCommand.Create(context),
            DiskCommands.CreateInit(context),
            NodeCommand.Create(NodeRole.Gate, context, verbose),
            NodeCommand.Create(NodeRole.Manager, context, verbose),
            NodeCommand.Create(NodeRole.Worker, context, verbose),
        ]),
        new("Maintain a cluster",
        [
            DrainCommand.Create(context),
            DismissCommand.Create(context),
            StopLoadCommand.Create(context),
            BackupCommands.CreateBackup(context),
            BackupCommands.CreateRestore(context),
            ResumeCommand.Create(context),
            DiskCommands.CreateRecover(context),
            ResizeCommand.Create(context),
        ]),
    ];
}
