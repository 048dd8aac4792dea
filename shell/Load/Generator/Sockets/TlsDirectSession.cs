using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>TLS by direct calls of the system's library. A request allocates nothing, and an idle connection
/// has no buffer.</summary>
internal sealed class TlsDirectSession : TlsSession, ITlsOwner
{
    private const int CiphertextBytesMax = 256 * 1024;

    // For bytes that bring no plaintext. Then others have their turn; the socket tells that it has more.
    private const int ReadsMax = 4;

    [ThreadStatic]
    private static byte[]? _ciphertext;

    private readonly ServerNames _names;
    private readonly TlsTrust? _trust;
    private readonly TlsTicket _ticket;
    private readonly ITlsClient _client;

    private bool? _isSecured;
    private bool _isClosed;

    // What is wrong with the server's certificate.
    private string? _refusal;

    // Null until a chain has passed.
    private DateTimeOffset? _trustedUntil;

    // The last read got all that the socket had. The loop tells when there is more.
    private bool _isDrained;

    // Ciphertext that came with the end of the handshake.
    private byte[] _early = [];

    // Plaintext that waits for the end of a renegotiation.
    private byte[] _held = [];

    /// <param name="trust">Null accepts any certificate.</param>
    /// <param name="ticket">Is used now, and filled again when this session is disposed.</param>
    public TlsDirectSession(
        SocketStream wire, ITlsContext context, TlsTrust? trust, ServerNames names, HttpOffer offer,
        TlsTicket ticket)
        : base(wire, offer)
    {
        (_trust, _ticket, _names) = (trust, ticket, names);
        // RFC 6066, 3: SNI has no addresses.
        var sni = names.Asked == "" || System.Net.IPAddress.IsValid(names.Asked) ? null : names.Asked;
        using var session = ticket.Take();
        var mayResume = trust is null || trust.Now < ticket.TrustedUntil;
        _client = context.NewClient(this, sni, ProtocolsOf(offer), mayResume ? session : null);
        Handshake([]);
    }

    public override bool IsHolding => _held.Length > 0;

    public override bool? IsSecured => _isSecured;

    public override bool IsHttp2 => _client.Protocol.SequenceEqual("h2"u8);

    public override bool MayHaveUnread => _early.Length > 0 || HasEnded;

    public override string? Fault =>
        _refusal ?? (_client.Fault is var (reason, text) ? TlsErrors.Of(reason, text) : null);

    private static byte[] Ciphertext =>
        _ciphertext ??= GC.AllocateUninitializedArray<byte>(CiphertextBytesMax);

    private bool HasEnded => _isClosed || _client.State != TlsState.Open;

    public override void Continue()
    {
        Wire.Continue();
        _isDrained = false;
        for (var reads = 0; reads < ReadsMax && _isSecured is null && !_isDrained; reads++)
        {
            var received = ReadSocket(ITlsClient.RecordBytesMax);
            if (_isClosed) _isSecured = false;
            else if (!received.IsEmpty) Handshake(received);
        }
    }

    public override void Send(ReadOnlyMemory<byte> bytes)
    {
        if (_held.Length > 0 || !_client.TryEncrypt(bytes.Span)) _held = [.. _held, .. bytes.Span];
    }

    public override int Receive(Span<byte> buffer)
    {
        for (var reads = 0; reads < ReadsMax && !HasEnded && (!_isDrained || _early.Length > 0); reads++)
        {
            // The rest of the buffer is for a record that has begun in an earlier read.
            var received = _early.Length > 0 ? _early : ReadSocket(buffer.Length - ITlsClient.RecordBytesMax);
            if (received.IsEmpty) break;
            if (_early.Length > 0) _early = [];
            var length = _client.Decrypt(received, buffer);
            if (_held.Length > 0 && _client.TryEncrypt(_held)) _held = [];
            if (length > 0) return length;
        }

        return HasEnded ? Wire.Error : SocketResults.WouldWait;
    }

    public override void Dispose()
    {
        if (_isSecured == true) _ticket.Keep(_client.KeepSession(), _trustedUntil!.Value);
        _isSecured = false;
        _client.Dispose();
    }

    void ITlsOwner.Transmit(ReadOnlySpan<byte> ciphertext) => Wire.Send(ciphertext);

    bool ITlsOwner.Trusts(byte[][] chain)
    {
        var verdict = _trust?.Check(_names, chain) ?? new(DateTimeOffset.MaxValue, null);
        (_trustedUntil, _refusal) = (verdict.Until, verdict.Fault);
        return _refusal is null;
    }

    private static ReadOnlySpan<byte> ProtocolsOf(HttpOffer offer) => offer switch
    {
        HttpOffer.Http1 => "\u0008http/1.1"u8,
        HttpOffer.Http2 => "\u0002h2"u8,
        HttpOffer.Both => "\u0002h2\u0008http/1.1"u8,
    };

    private void Handshake(ReadOnlySpan<byte> received)
    {
        var used = _client.Handshake(received);
        if (_client.State == TlsState.Handshaking) return;
        if (_client.IsResumed) _trustedUntil = _ticket.TrustedUntil;
        // A system's configuration can allow ciphers that need no certificate.
        _isSecured = _client.State == TlsState.Open && _trustedUntil is not null;
        _early = received[used..].ToArray();
    }

    private ReadOnlySpan<byte> ReadSocket(int bytesMax)
    {
        var room = Ciphertext.AsSpan(0, Math.Min(bytesMax, CiphertextBytesMax));
        var received = Wire.Receive(room);
        _isDrained = received < room.Length;
        if (received > 0) return room[..received];
        if (received != SocketResults.WouldWait) _isClosed = true;
        return [];
    }
}
