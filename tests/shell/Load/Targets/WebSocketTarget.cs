using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;

namespace Hyperscale.Det.Tests.Shell.Load.Targets;

/// <summary>A server on loopback that accepts every WebSocket and does with each what a test says.</summary>
public sealed class WebSocketTarget : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Func<WebSocket, Task> _script;
    private readonly X509Certificate2? _certificate;
    private readonly ConcurrentQueue<string> _handshakes = new();
    private readonly ConcurrentQueue<string> _log = new();

    /// <param name="certificate">Makes it speak TLS.</param>
    public WebSocketTarget(Func<WebSocket, Task> script, X509Certificate2? certificate = null)
    {
        (_script, _certificate) = (script, certificate);
        _listener.Start(1024);
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The heads of all handshakes.</summary>
    public IReadOnlyCollection<string> Handshakes => _handshakes;

    /// <summary>What <see cref="ReadAsync"/> has read: messages, and <c>close</c> with its status.</summary>
    public IReadOnlyCollection<string> Log => _log;

    /// <summary>Gets time to answer pings.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.Zero;

    /// <summary>Sent with the response to the handshake.</summary>
    public byte[] First { get; init; } = [];

    public static Task SendAsync(WebSocket socket, string text) => socket.SendAsync(
        Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);

    /// <summary>The next message; null when the client has closed the WebSocket.</summary>
    public async Task<string?> ReadAsync(WebSocket socket)
    {
        using var message = new MemoryStream();
        var buffer = new byte[4096];
        while (true)
        {
            var part = await socket.ReceiveAsync(buffer, CancellationToken.None);
            message.Write(buffer, 0, part.Count);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                _log.Enqueue($"close {(int?)part.CloseStatus}");
                return null;
            }

            if (!part.EndOfMessage) continue;
            var text = Encoding.UTF8.GetString(message.ToArray());
            _log.Enqueue(text);
            return text;
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = ServeAsync(await _listener.AcceptSocketAsync());
        }
        // The test is over.
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
        }
    }

    private async Task ServeAsync(Socket accepted)
    {
        try
        {
            accepted.NoDelay = true;
            await using var network = new NetworkStream(accepted, ownsSocket: true);
            await using Stream stream = _certificate is null ? network : new SslStream(network);
            if (stream is SslStream tls) await tls.AuthenticateAsServerAsync(_certificate!);
            var head = await ReadHeadAsync(stream);
            _handshakes.Enqueue(head);
            await stream.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(ResponseTo(head)), .. First]);
            using var socket = WebSocket.CreateFromStream(stream, new WebSocketCreationOptions
            {
                IsServer = true,
                KeepAliveInterval = PingInterval,
                KeepAliveTimeout = PingInterval * 4,
            });
            await _script(socket);
        }
        // The client has gone.
        catch (Exception e) when (e is IOException or WebSocketException or OperationCanceledException)
        {
            _log.Enqueue(e.GetType().Name);
        }
    }

    private static async Task<string> ReadHeadAsync(Stream stream)
    {
        var head = new StringBuilder();
        var one = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one);
            head.Append((char)one[0]);
        }

        return head.ToString();
    }

    private static string ResponseTo(string head)
    {
        var key = head.Split("Sec-WebSocket-Key: ")[1].Split("\r\n")[0];
        return "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + $"Set-Cookie: seen=1\r\nSec-WebSocket-Accept: {WebSocketKey.AcceptOf(key)}\r\n\r\n";
    }
}
