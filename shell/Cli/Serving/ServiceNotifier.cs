using System.Net.Sockets;
using System.Text;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Tells systemd when the nodes of this process are ready, and how long they may need to stop
/// (sd_notify(3)).</summary>
/// <remarks>The status is <c>ready</c> or the reason of <c>/readyz</c>. Scripts wait for that word.</remarks>
internal static partial class ServiceNotifier
{
    /// <summary>The first node of a cluster has no quorum until the next one starts, and a script starts
    /// that one only afterwards. So a start waits for other nodes only this long.</summary>
    private static readonly TimeSpan PeersWaitMax = TimeSpan.FromSeconds(15);

    /// <summary>After the drain, a node still kills its workloads and closes its log.</summary>
    private static readonly TimeSpan CloseMax = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SendMax = TimeSpan.FromSeconds(5);

    /// <summary>Waits for <paramref name="stop"/>, and reports meanwhile if systemd listens.</summary>
    public static async Task ReportUntilAsync(
        Task stop, IReadOnlyList<ServedNode> nodes, TimeProvider time, ILogger logger)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is ['/' or '@', _, ..] address)
        {
            await ReportStatusAsync(stop, nodes, time, text => SendAsync(address, text, logger));
            var needed = (long)(nodes.Max(node => node.DrainTimeout) + CloseMax).TotalMicroseconds;
            await SendAsync(address, $"STOPPING=1\nSTATUS=stopping\nEXTEND_TIMEOUT_USEC={needed}", logger);
        }

        await stop;
    }

    private static async Task ReportStatusAsync(
        Task stop, IReadOnlyList<ServedNode> nodes, TimeProvider time, Func<string, Task> send)
    {
        var (recoveredAt, isStarted, told) = (time.GetTimestamp(), false, "");
        while (!stop.IsCompleted)
        {
            if (!nodes.All(node => node.IsServing)) recoveredAt = time.GetTimestamp();
            var reason = nodes.Select(node => node.WhyNotReady).FirstOrDefault(why => why is not null);
            isStarted |= reason is null || time.GetElapsedTime(recoveredAt) >= PeersWaitMax;
            var text = $"STATUS={reason ?? "ready"}{(isStarted ? "\nREADY=1" : "")}";
            if (text != told) await send(told = text);
            await Task.WhenAny(stop, Task.Delay(Pause, time));
        }
    }

    private static async Task SendAsync(string address, string text, ILogger logger)
    {
        try
        {
            using var late = new CancellationTokenSource(SendMax);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            var to = new UnixDomainSocketEndPoint(address[0] == '@' ? $"\0{address[1..]}" : address);
            await socket.ConnectAsync(to, late.Token);
            await socket.SendAsync(Encoding.UTF8.GetBytes(text), late.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            LogUnsent(logger, address, e.Message);
        }
    }

    [LoggerMessage(410, LogLevel.Warning, "cannot tell systemd the node's state at {Address}: {Reason}")]
    private static partial void LogUnsent(ILogger logger, string address, string reason);
}
