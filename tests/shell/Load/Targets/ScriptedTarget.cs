using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Hyperscale.Det.Tests.Shell.Load.Targets;

/// <summary>A server on loopback that keeps every request it gets and does with each what a test says.
/// </summary>
/// <remarks>It reads raw sockets: what a client sent, how often, and over which connection is what arrived.
/// </remarks>
public sealed class ScriptedTarget : IDisposable
{
    private const int RequestBytesMax = 4 * 1024 * 1024;

    private readonly TcpListener _listener;
    private readonly Func<ScriptedRequest, ScriptedResponse> _script;
    private readonly X509Certificate2? _certificate;
    private readonly CancellationTokenSource _end = new();
    private readonly ConcurrentQueue<ScriptedRequest> _requests = new();
    private int _connections;
    private int _numbers;
    private int _responses;
    private int _closed;

    /// <param name="address">Null is 127.0.0.1.</param>
    /// <param name="port">0 is any that is free.</param>
    /// <param name="certificate">Makes it speak TLS.</param>
    public ScriptedTarget(
        Func<ScriptedRequest, ScriptedResponse> script,
        IPAddress? address = null,
        int port = 0,
        X509Certificate2? certificate = null)
    {
        (_script, _certificate) = (script, certificate);
        Assert.SkipWhen(OperatingSystem.IsMacOS() && $"{address}" == "127.0.0.2", "macOS has only 127.0.0.1");
        _listener = new TcpListener(address ?? IPAddress.Loopback, port);
        _listener.Start(1024);
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Where it listens, without a trailing slash.</summary>
    public string Url => $"{(_certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}";

    /// <summary>All requests that arrived in full, in that order.</summary>
    public IReadOnlyCollection<ScriptedRequest> Requests => _requests;

    /// <summary>Connections that were accepted.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Answers that were written in full.</summary>
    public int Responses => Volatile.Read(ref _responses);

    /// <summary>Connections that it has closed.</summary>
    public int Closed => Volatile.Read(ref _closed);

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync(_end.Token);
                _ = ServeAsync(socket, Interlocked.Increment(ref _connections));
            }
        }
        // The test is over.
        catch (Exception e) when (IsEnd(e))
        {
        }
    }

    private async Task ServeAsync(Socket socket, int connection)
    {
        try
        {
            socket.NoDelay = true;
            await using var stream = await OpenAsync(socket);
            var idleMax = Timeout.InfiniteTimeSpan;
            while (await ReadAsync(stream, idleMax) is { } text)
            {
                var request = new ScriptedRequest(Interlocked.Increment(ref _numbers), connection, text);
                _requests.Enqueue(request);
                var response = _script(request);
                await SendAsync(stream, response);
                Interlocked.Increment(ref _responses);
                idleMax = response.ClosesAfter ?? Timeout.InfiniteTimeSpan;
                if (idleMax == TimeSpan.Zero) return;
            }
        }
        // The client has closed the connection, or the test is over.
        catch (Exception e) when (IsEnd(e))
        {
        }
        finally
        {
            Interlocked.Increment(ref _closed);
        }
    }

    private async Task<Stream> OpenAsync(Socket socket)
    {
        var stream = new NetworkStream(socket, ownsSocket: true);
        if (_certificate is null) return stream;
        var tls = new SslStream(stream);
        await tls.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificate = _certificate }, _end.Token);
        return tls;
    }

    private async Task SendAsync(Stream stream, ScriptedResponse response)
    {
        await Task.Delay(response.Delay, _end.Token);
        for (var i = 0; i < response.Pieces.Count; i++)
        {
            if (i > 0) await Task.Delay(response.Pause, _end.Token);
            await stream.WriteAsync(Encoding.Latin1.GetBytes(response.Pieces[i]), _end.Token);
        }
    }

    // Null when the connection ends, or stays idle for too long.
    private async Task<string?> ReadAsync(Stream stream, TimeSpan idleMax)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        idle.CancelAfter(idleMax);
        var buffer = new byte[64 * 1024];
        var text = new StringBuilder();
        while (text.Length < RequestBytesMax)
        {
            var read = await stream.ReadAsync(buffer, idle.Token);
            if (read == 0) return null;
            idle.CancelAfter(Timeout.InfiniteTimeSpan);
            text.Append(Encoding.Latin1.GetString(buffer, 0, read));
            if (ScriptedRequest.IsWhole(text.ToString())) return text.ToString();
        }

        return null;
    }

    private static bool IsEnd(Exception e) =>
        e is IOException or SocketException or OperationCanceledException or ObjectDisposedException
            or AuthenticationException;
}
