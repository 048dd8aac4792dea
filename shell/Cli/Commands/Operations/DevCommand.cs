using System.CommandLine;
using System.Net;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class DevCommand
{
    private static readonly IPEndPoint DefaultHttp = new(IPAddress.Loopback, 8400);

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var options = new ClusterOptions(DefaultHttp);
        var command = new DescribedCommand("dev", "Run a whole cluster in one process", """
            Starts gates, managers and workers for trying things out. They use real sockets on 127.0.0.1 and
            real files, and log to standard error. Ctrl-C stops them.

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
        using var logs = NodeLogging.Create(isVerbose, LogLevel.Information);
        try
        {
            await using var cluster = await ServedCluster.StartAsync(
                shape, logs.CreateLogger("hyperscale"), interrupts.Asked);
            foreach (var gate in cluster.Gates)
                context.WriteNews($"dev: gate at {GateClient.Name(gate)}");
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
}
