using System.CommandLine;
using System.Net;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class DevCommand
{
    private const int TargetPort = 8399;

    private static readonly IPEndPoint DefaultHttp = new(IPAddress.Loopback, 8400);

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var options = new ClusterOptions(DefaultHttp);
        var command = new DescribedCommand("dev", "Run a whole cluster in one process", """
            Starts gates, managers and workers for trying things out. They use real sockets on 127.0.0.1 and
            real files. It also starts a test target, and 'hyperscale trouble' makes parts of it fail.
            Warnings go to standard error, and with --verbose the whole log. Ctrl-C stops it.

            Examples:
              hyperscale dev
              hyperscale dev --gates 1 --datacenters 1 --managers 1 --workers 1 --http 127.0.0.1:0
              hyperscale dev --data /var/tmp/hyperscale
            """);
        foreach (var option in options.All) command.Add(option);
        command.SetAction((parsed, _) => RunAsync(options.Read(parsed), parsed.GetValue(verbose), context));
        return command;
    }

    private static async Task<int> RunAsync(ClusterShape shape, bool isVerbose, CliContext context)
    {
        using var interrupts = Interrupts.Listen();
        await using var target = await StartTargetAsync(shape.Http.Equals(DefaultHttp) ? TargetPort : 0);
        using var troubles = new DevTroubles(target);
        using var logs = NodeLogging.Create(isVerbose, LogLevel.Warning);
        try
        {
            await using var cluster = await ServedCluster.StartAsync(
                shape, logs.CreateLogger("hyperscale"), interrupts.Asked, troubles);
            foreach (var gate in cluster.Gates)
                context.WriteNews($"dev: gate at {GateClient.Name(gate)}");
            context.WriteNews($"dev: test target at {target.Url}");
            context.WriteNews($"dev: open {cluster.Page} in a browser to see jobs and nodes");
            interrupts.AtOnce(cluster.DropData);
            context.WriteNews(
                $"dev: {shape}, ready in {Figures.Rate(cluster.ReadyAfter.TotalSeconds)} s; "
                + "press Ctrl-C to stop");
            await Task.WhenAny(interrupts.UntilAskedAsync(), cluster.Failure);
            return (int)(cluster.Failure.IsCompleted ? ExitCode.InternalError : ExitCode.Ok);
        }
        catch (OperationCanceledException)
        {
            return (int)ExitCode.Ok;
        }
    }

    // A port that is taken must not keep the cluster from starting.
    private static async Task<TargetServer> StartTargetAsync(int port)
    {
        try
        {
            return await TargetServer.StartAsync(TargetOptions.Default with { Port = port }, default);
        }
        catch (IOException) when (port != 0)
        {
            return await StartTargetAsync(0);
        }
    }
}
