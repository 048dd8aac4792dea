using System.CommandLine;
using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>Where a command runs its jobs: on the cluster of <c>--gate</c>, or on one in this
/// process.</summary>
internal sealed class JobCluster
{
    private readonly ClusterOptions _shape = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly Option<Uri[]> _gates = SharedOptions.GatesOrNone();
    private bool _isTargetOurs;

    public void AddTo(Command command)
    {
        command.Add(_gates);
        foreach (var option in _shape.All) command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_gates) is not { Implicit: false }) return;
            foreach (var given in _shape.All.Where(option => result.GetResult(option) is { Implicit: false }))
                result.AddError($"{given.Name} cannot be used with --gate, which uses a running cluster");
        });
    }

    /// <summary>Null if the command starts its own cluster.</summary>
    public Uri[]? GatesOf(ParseResult parsed) =>
        parsed.GetValue(_gates) is { Length: > 0 } named ? named : null;

    /// <summary>Starts the test server if the user asks for it. The workers of a running cluster could not
    /// reach it, so then the job is refused when it is read.</summary>
    public async Task<TargetServer?> StartTargetAsync(ParseResult parsed, LocalJob file, string? target)
    {
        _isTargetOurs = GatesOf(parsed) is null && file.AsksForBuiltIn(target);
        return _isTargetOurs ? await TargetCommand.StartAsync(TargetOptions.Default) : null;
    }

    /// <summary>Does the work with a client of the cluster, and returns its exit code.</summary>
    public async Task<int> UseAsync(ParseResult parsed, Use use, Func<GateClient, Task<int>> work)
    {
        var context = use.Context;
        if (GatesOf(parsed) is not null)
        {
            using var theirs = parsed.Client(_gates, context);
            return await work(theirs);
        }

        // Log lines would break the progress bar on the screen.
        using var logs = NodeLogging.Create(context.IsVerbose, LogLevel.Critical);
        var shape = _shape.ReadFor(use.Job, parsed) with { RequestLog = use.RequestLog };
        await using var cluster = await StartAsync(shape, logs, use);
        use.Interrupts.AtOnce(cluster.DropData);
        using var client = new GateClient(cluster.Gates, context.Time);
        var working = work(client);
        // If a node of this process fails, the command fails with the node's error.
        await await Task.WhenAny(working, cluster.Failure);
        return await working;
    }

    private async Task<ServedCluster> StartAsync(ClusterShape shape, ILoggerFactory logs, Use use)
    {
        try
        {
            var cluster = await ServedCluster.StartAsync(
                shape, logs.CreateLogger("hyperscale"), use.Interrupts.Asked);
            if (use.IsJson) return cluster;
            if (use.IsBrief)
            {
                use.Context.Out.WriteLine(
                    $"cluster: started for this command{(_isTargetOurs ? ", with a test target" : "")}; "
                    + $"live page at {cluster.Page}");
                return cluster;
            }

            use.Context.Out.WriteLine(
                $"cluster: {shape}, ready in {Figures.Rate(cluster.ReadyAfter.TotalSeconds)} s, "
                + $"first gate {cluster.Page}");
            if (use.Target is { } url) use.Context.Out.WriteLine($"target: {url}");
            return cluster;
        }
        catch (OperationCanceledException)
        {
            throw new CliException(ExitCode.JobCancelled, "interrupted before the job was submitted");
        }
    }

    /// <param name="Job">A cluster of our own grows with it.</param>
    public sealed record Use(
        JobSpec Job, string? Target, bool IsJson, Interrupts Interrupts, CliContext Context)
    {
        /// <summary>Whether one short line about the cluster will do, because the result names the target.
        /// </summary>
        public bool IsBrief { get; init; }

        /// <inheritdoc cref="HttpLoadConfig.RequestLog"/>
        public RequestLogOrder? RequestLog { get; init; }
    }
}
