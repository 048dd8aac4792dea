using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Takes connections and hands those that pass the handshake on.</summary>
internal sealed partial class PeerAcceptor(
    Socket listener, PeerHandshake handshake, AcceptedPeers peers, TransportContext context)
{
    private static readonly TimeSpan FaultPause = TimeSpan.FromMilliseconds(100);

    // Timers cannot wait much longer. A peer that is cut off too early connects again.
    private static readonly TimeSpan TermMax = TimeSpan.FromDays(40);

    /// <summary>Accepts until <paramref name="accepting"/> is cancelled; connections live on until
    /// <paramref name="serving"/> is. Never throws.</summary>
    public async Task RunAsync(CancellationToken accepting, CancellationToken serving)
    {
        while (!accepting.IsCancellationRequested)
        {
            try
            {
                Admit(await listener.AcceptAsync(accepting), serving);
            }
            catch (SocketException e) when (!accepting.IsCancellationRequested)
            {
                // Out of sockets, for example: those that end make room.
                ShellLog.AcceptFailed(context.Logger, context.Self, SocketFaults.Describe(e.SocketErrorCode));
                await Task.WhenAny(Task.Delay(FaultPause, context.Time, accepting));
            }
            catch (Exception e)
                when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private void Admit(Socket socket, CancellationToken serving)
    {
        if (context.Sockets.Count >= context.Options.SessionsMax)
        {
            Refuse("?", AddressOf(socket), $"{context.Options.SessionsMax} connections are open already");
            socket.Dispose();
            return;
        }

        if (!context.Sockets.TryAdd(socket)) return;
        // Also when this node is closing by now: whoever takes a socket must close it.
        _ = Task.Run(() => context.GuardAsync(() => ServeAsync(socket, serving)), CancellationToken.None);
    }

    private async Task ServeAsync(Socket socket, CancellationToken serving)
    {
        var address = AddressOf(socket);
        using var connection = new PeerConnection(socket);
        using var frames = new FrameReader(connection);
        try
        {
            SocketSettings.Apply(socket, context.Options);
            var greeting = await GreetAsync(connection, frames, serving);
            // The running node of that id keeps its connection.
            if (greeting.Hello is { IsProbe: true }) return;
            if (greeting.Hello is { } hello)
                await ServeAsync(connection, frames, hello, address, serving);
            else Refuse(greeting.Name, address, greeting.Fault);
        }
        catch (SocketException e)
        {
            Refuse("?", address, SocketFaults.Describe(e.SocketErrorCode));
        }
        // This node is closing.
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
        }
        finally
        {
            context.Sockets.Close(socket);
        }
    }

    /// <summary>Serves a peer that is welcome; a joined worker until its certificate ends.</summary>
    private async Task ServeAsync(
        PeerConnection connection, FrameReader frames, Hello hello, string address, CancellationToken serving)
    {
        var term = handshake.EndOf(connection) - context.Time.GetUtcNow() is { } left
            ? TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, TermMax.Ticks))
            : Timeout.InfiniteTimeSpan;
        using var over = new CancellationTokenSource(term, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, serving);
        await peers.ServeAsync(connection, frames, hello, address, either.Token);
        if (over.IsCancellationRequested) CertificateEnded(context.Logger, context.Self, hello.Node);
    }

    private async Task<Greeting> GreetAsync(
        PeerConnection connection, FrameReader frames, CancellationToken serving)
    {
        using var late = new CancellationTokenSource(context.Options.HandshakeWithin, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, serving);
        try
        {
            return await handshake.AcceptAsync(connection, frames, context.Ids, either.Token);
        }
        catch (OperationCanceledException) when (!serving.IsCancellationRequested)
        {
            return Greeting.Late(context.Options.HandshakeWithin);
        }
    }

    private void Refuse(string peer, string address, string reason)
    {
        context.Metrics.Refused();
        // Two nodes that start together dial each other, and one of them hangs up.
        if (reason == FrameReader.Closed)
            ShellLog.PeerDisconnected(context.Logger, context.Self, peer, address, reason);
        else ShellLog.PeerRefused(context.Logger, context.Self, peer, address, reason);
    }

    private static string AddressOf(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint?.ToString() ?? "?";
        }
        // It is gone again.
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return "?";
        }
    }

    [LoggerMessage(72, LogLevel.Information,
        "{Node}: the certificate that {Peer} connected with has expired; it must connect with a new one")]
    private static partial void CertificateEnded(ILogger logger, NodeId node, NodeId peer);
}
