using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>TLS by <see cref="SslStream"/>, for a machine without OpenSSL 3. It resumes no session.</summary>
internal sealed class TlsStreamSession : TlsSession
{
    private readonly SslStream _tls;
    private readonly Task _handshake;
    private readonly byte[] _received = new byte[ITlsClient.RecordBytesMax];
    private ValueTask<int>? _read;
    private string? _fault;

    /// <param name="trust">Null accepts any certificate.</param>
    public TlsStreamSession(
        SocketStream wire, SslClientAuthenticationOptions options, TlsTrust? trust, ServerNames names,
        HttpOffer offer)
        : base(wire, offer)
    {
        // What SslStream refuses gets the same check as with direct calls, which also names the reason.
        options.RemoteCertificateValidationCallback = (_, own, chain, errors) =>
            errors == SslPolicyErrors.None || (_fault = trust?.Check(names, Sent(own, chain)).Fault) is null;
        _tls = new SslStream(wire);
        _handshake = _tls.AuthenticateAsClientAsync(options);
    }

    public override bool? IsSecured => _handshake.IsCompleted ? _handshake.IsCompletedSuccessfully : null;

    public override bool MayHaveUnread => true;

    public override bool IsHttp2 => _tls.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2;

    public override string? Fault => _fault ?? (_handshake.Exception is { } e ? TlsErrors.Of(e) : null);

    public override void Continue() => Wire.Continue();

    public override void Send(ReadOnlyMemory<byte> bytes)
    {
        var sending = _tls.WriteAsync(bytes).AsTask();
        // The socket's stream takes everything at once.
        Invariant.Holds(sending.IsCompleted);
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
            if (e is not InvalidOperationException) _fault ??= TlsErrors.Of(e);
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

    private static byte[][] Sent(X509Certificate? own, X509Chain? chain)
    {
        if (own is null || chain is null) return [];
        var others = chain.ChainPolicy.ExtraStore.Concat(chain.ChainElements.Select(one => one.Certificate));
        return [own.GetRawCertData(), .. others.Select(other => other.RawData)];
    }
}
