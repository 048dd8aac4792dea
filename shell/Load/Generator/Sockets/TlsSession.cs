using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>TLS over a socket of an event loop. Nothing here waits: each call does what it can.</summary>
internal abstract class TlsSession(SocketStream wire, HttpOffer offer) : IDisposable
{
    // RFC 8446, 5.1.
    private const byte FirstRecordType = 20;
    private const byte LastRecordType = 23;

    /// <summary>Whether it keeps plaintext until another handshake has ended.</summary>
    public virtual bool IsHolding => false;

    /// <summary>Whether both sides have agreed; null while they have not.</summary>
    public abstract bool? IsSecured { get; }

    /// <summary>The name of the error, if they could not agree.</summary>
    public string Failure =>
        wire.FirstByte is < FirstRecordType or > LastRecordType ? TlsErrors.NoTls
        : offer == HttpOffer.Http2 && Fault == TlsErrors.OfferRefused ? RequestErrors.NoHttp2
        : Fault ?? (wire.Error != 0 ? SocketErrors.Of(wire.Error) : TlsErrors.Closed);

    /// <summary>Why TLS itself has ended the connection; else null. With TLS 1.3, a server refuses the
    /// client's certificate only after the handshake.</summary>
    public abstract string? Fault { get; }

    /// <summary>Whether they have agreed on HTTP/2.</summary>
    public abstract bool IsHttp2 { get; }

    /// <summary>False if <see cref="Receive"/> has nothing to tell until the socket has an event.</summary>
    public abstract bool MayHaveUnread { get; }

    protected SocketStream Wire => wire;

    /// <summary>Goes on with what had to wait for the socket.</summary>
    public abstract void Continue();

    /// <summary>Takes all bytes. A session that is broken shows so when it is read.</summary>
    public abstract void Send(ReadOnlyMemory<byte> bytes);

    /// <summary>How many bytes came; 0 when the other end has closed, or an error as a socket has
    /// it.</summary>
    /// <param name="buffer">Has room for two whole records or more.</param>
    public abstract int Receive(Span<byte> buffer);

    public abstract void Dispose();
}
