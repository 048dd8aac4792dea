using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class StopLoadCommand
{
    public static Command Create(CliContext context)
    {
        var all = new Option<bool>("--all")
        {
            Description = "Ask every manager and worker in this host's or container's network namespace",
        };
        var pid = new Option<int?>("--pid")
        {
            HelpName = "N",
            Description = "Ask only the manager or worker with this process id",
        };
        var command = new DescribedCommand("stop-load", "Stop the load on this host, without any gate", """
            Run it on the host of a manager or worker, or in its container, as root or as the node's user.
            A manager stops every job that runs or waits in its datacenter. A worker stops its own workflows,
            and takes no new ones until it restarts or gets 'drain --undo'. Nothing is retried, and each job's
            result says why it stopped. The exit code is 0 once no load runs, and 5 if that is not sure.

            Examples:
              hyperscale stop-load --all
              hyperscale stop-load --pid 4242
            """)
        {
            all, pid,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(all) is { Implicit: false } == result.GetResult(pid) is { Implicit: false })
                result.AddError("give either --all or --pid");
        });
        command.SetAction((parsed, cancellation) => !parsed.GetValue(all) && parsed.GetValue(pid) is null
            ? throw new CliException(ExitCode.Usage, "give either --all or --pid")
            : OperatingSystem.IsLinux() ? StopAsync(parsed.GetValue(pid), context, cancellation)
            : throw new UnreachableException("other systems refuse this command"));
        return command;
    }

    [SupportedOSPlatform("linux")]
    private static async Task<int> StopAsync(int? pid, CliContext context, CancellationToken cancellation)
    {
        var nodes = LoadStopSocket.Find(pid);
        if (nodes.Count == 0)
            throw new CliException(
                ExitCode.Unreachable,
                pid is null ? "no manager or worker runs here" : $"process {pid} is no manager or worker");
        var ends = await Task.WhenAll(nodes.Select(node => StopAsync(node, cancellation)));
        foreach (var (node, stopped, rest) in ends.OrderBy(end => end.Node, StringComparer.Ordinal))
        {
            var done = stopped ? "load stopped" : "no load runs";
            if (rest.Length > 0) context.WriteError($"{node}: load may still run: {rest}");
            else context.Out.WriteLine(Figures.Clean($"{node}: {done}"));
        }

        return (int)(ends.All(end => end.Left.Length == 0) ? ExitCode.Ok : ExitCode.Unreachable);
    }

    /// <returns>Whether the node had something to stop, and what is left at the end.</returns>
    [SupportedOSPlatform("linux")]
    private static async Task<(string Node, bool Stopped, string Left)> StopAsync(
        UnixDomainSocketEndPoint address, CancellationToken cancellation)
    {
        var (node, rest, hadLoad) = (address.ToString(), "the node does not answer", false);
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        late.CancelAfter(LoadStopSocket.StopMax);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(address, late.Token);
            using var reader = new StreamReader(new NetworkStream(socket));
            await OrderAsync(socket, late.Token);
            node = await reader.ReadLineAsync(late.Token) ?? node;
            while (rest.Length > 0 && await reader.ReadLineAsync(late.Token) is { } line)
            {
                rest = line;
                hadLoad |= line is not ("" or LoadStop.Unconfirmed);
            }
        }
        // The node has ended or is too slow, so its last word stands.
        catch (Exception e) when (e is SocketException or IOException
            || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
        }

        return (node, hadLoad, rest);
    }

    private static async Task OrderAsync(Socket socket, CancellationToken late)
    {
        try
        {
            await socket.SendAsync(new byte[1], late);
        }
        // A node that refuses this user has closed its end. Its reason can still be read.
        catch (SocketException)
        {
        }
    }
}
