using System.Net.Security;
using System.Security.Authentication;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>TLS by <see cref="SslStream"/>, for a machine without OpenSSL 3. It resumes no session.</summary>
internal sealed class TlsStreamSession : TlsSession
{
    private readonly SslStream _tls;
    private readonly Task _handshake;
    private readonly byte[] _received = new byte[ITlsClient.RecordBytesMax];
    private ValueTask<int>? _read;

    public TlsStreamSession(SocketStream wire, SslClientAuthenticationOptions options, HttpOffer offer)
        : base(wire, offer)
    {
        _tls = new SslStream(wire);
        _handshake = _tls.AuthenticateAsClientAsync(options);
    }

    public override bool? IsSecured => _handshake.IsCompleted ? _handshake.IsCompletedSuccessfully : null;

    public override bool MayHaveUnread => true;

    public override bool IsHttp2 => _tls.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2;

    // The server's alert (RFC 7301, 3.2) shows only in the text of OpenSSL's error.
    protected override bool IsOfferRefused => _handshake.Exception?.ToString()
        .Contains("no application protocol", StringComparison.Ordinal) == true;

    public override void Continue() => Wire.Continue();

    public override void Send(ReadOnlyMemory<byte> bytes)
    {
        var sending = _tls.WriteAsync(bytes).AsTask();
        // The socket's stream takes everything at once.
        Kernel.Invariant.Holds(sending.IsCompleted);
        _ = sending.Exception;
    }

    public override int Receive(Span<byte> buffer)
    {
#pragma warning disable CA2012 // Its result is taken once. As a task, each read would allocate.
        var read = _read ?? _tls.ReadAsync(_received);
#pragma warning restore CA2012
        _read = read.IsCompleted ? null : read;
        if (_read is not null) return SocketResults.WouldWait;
        try
        {
            var length = read.GetAwaiter().GetResult();
            _received.AsSpan(0, length).CopyTo(buffer);
            return length == 0 ? Wire.Error : length;
        }
        // The connection was cut in the middle of a record, or what came is no TLS.
        catch (Exception e) when (e is IOException or InvalidOperationException or AuthenticationException)
        {
            return Wire.Error;
        }
    }

    public override void Dispose()
    {
        Wire.Dispose();
        _tls.Dispose();
        // Nobody asks why a handshake failed that was given up.
        _ = _handshake.Exception;
    }
}
