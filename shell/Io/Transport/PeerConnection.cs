using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>The bytes of one connection: as they are, or protected by TLS.</summary>
/// <remarks>Every fault of the network is a <see cref="SocketException"/>, also below TLS.</remarks>
internal sealed class PeerConnection(Socket socket) : IDisposable
{
    // One record of TLS: so a slow peer shows progress with each.
    private const int RecordBytes = 16 * 1024;

    private SslStream? _tls;

    public Socket Socket => socket;

    /// <summary>The certificate that the peer showed; null without TLS.</summary>
    public X509Certificate2? Certificate => _tls?.RemoteCertificate as X509Certificate2;

    /// <summary>From now on all bytes go through TLS.</summary>
    public void Protect(SslStream tls) => _tls = tls;

    /// <summary>What has arrived, at least one byte; 0 at the end.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellation) =>
        _tls is null
            ? socket.ReceiveAsync(buffer, cancellation)
            : OrSocketFault(_tls.ReadAsync(buffer, cancellation));

    /// <summary>Gives the system as much as it takes at once, and returns how much that was.</summary>
    public ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        _tls is null
            ? socket.SendAsync(bytes, cancellation)
            : OrSocketFault(WriteAsync(_tls, bytes[..Math.Min(bytes.Length, RecordBytes)], cancellation));

    /// <summary>Sends the reason of a refusal past TLS, if the peer still listens.</summary>
    public async Task TryAnswerAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        try
        {
            await socket.SendAsync(bytes, cancellation);
        }
        catch (SocketException)
        {
        }
    }

    /// <summary>Tells the peer that nothing more comes.</summary>
    public async ValueTask EndSendingAsync()
    {
        if (_tls is not null) await OrSocketFault(ShutdownAsync(_tls));
        socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>Lets go of TLS; the socket belongs to <see cref="OpenSockets"/>.</summary>
    public void Dispose() => _tls?.Dispose();

    private static async ValueTask<int> WriteAsync(
        SslStream tls, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        await tls.WriteAsync(bytes, cancellation);
        return bytes.Length;
    }

    private static async ValueTask<int> ShutdownAsync(SslStream tls)
    {
        await tls.ShutdownAsync();
        return 0;
    }

    private static async ValueTask<int> OrSocketFault(ValueTask<int> work)
    {
        try
        {
            return await work;
        }
        // Also a record that is not what it should be: then the peer, or somebody between, is at fault.
        catch (IOException e)
        {
            throw e.GetBaseException() switch
            {
                SocketException fault => fault,
                ObjectDisposedException => new SocketException((int)SocketError.OperationAborted),
                _ => new SocketException((int)SocketError.ConnectionReset),
            };
        }
    }
}
