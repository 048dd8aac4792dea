using System.Globalization;
using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>A hidden command: it starts a cluster, prints its gate and its folder, and runs until its input
/// ends. The system ends that input when the test's process dies, however it dies.</summary>
internal static class TestClusterCommand
{
    public const string Name = "test-cluster";

    // Replicas in one process protect nothing, and tests run side by side.
    private static readonly ClusterShape Smallest = new(
        Gates: 1, Datacenters: 2, Managers: 1, Workers: 2, Cores: 2, null, new(IPAddress.Loopback, 0));

    public static string[] ArgumentsFor(JobSpec job)
    {
        var shape = Smallest.GrownFor(job);
        return [Name, $"{shape.Datacenters}", $"{shape.Workers}", $"{shape.Cores}", .. shape.Names];
    }

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CliContext context)
    {
        if (CryptoLibrary.Fault is { } lack) throw new CliException(ExitCode.Usage, lack);
        Os.Process.LeaveGroup();
        using var interrupts = Interrupts.Listen();
        using var logs = NodeLogging.Create(isVerbose: false, LogLevel.Critical);
        var shape = Smallest with
        {
            Datacenters = int.Parse(arguments[1], CultureInfo.InvariantCulture),
            Workers = int.Parse(arguments[2], CultureInfo.InvariantCulture),
            Cores = int.Parse(arguments[3], CultureInfo.InvariantCulture),
            Names = [.. arguments.Skip(4)],
        };
        await using var cluster =
            await ServedCluster.StartAsync(shape, logs.CreateLogger("hyperscale"), interrupts.Asked);
        interrupts.AtOnce(cluster.DropData);
        context.Out.WriteLine($"{cluster.Gates[0]} {Uri.EscapeDataString(cluster.DataDirectory)}");
        // The read blocks, and the nodes need the threads of the pool.
        var input = Task.Factory.StartNew(
            Console.In.ReadToEnd, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await await Task.WhenAny(input, interrupts.UntilAskedAsync(), cluster.Failure);
        return (int)ExitCode.Ok;
    }
}
