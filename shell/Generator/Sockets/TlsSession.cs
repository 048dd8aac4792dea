namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>TLS over a socket of an event loop. Nothing here waits: each call does what it can.</summary>
internal abstract class TlsSession(SocketStream wire, HttpOffer offer) : IDisposable
{
    /// <summary>Whether it keeps plaintext until another handshake has ended.</summary>
    public virtual bool IsHolding => false;

    /// <summary>Whether both sides have agreed; null while they have not.</summary>
    public abstract bool? IsSecured { get; }

    /// <summary>The name of the error, if they could not agree.</summary>
    public string Failure => wire.Error != 0 ? RequestErrors.Of(wire.Error)
        : offer == HttpOffer.Http2 && IsOfferRefused ? RequestErrors.NoHttp2
        : RequestErrors.TlsFailed;

    /// <summary>Whether they have agreed on HTTP/2.</summary>
    public abstract bool IsHttp2 { get; }

    /// <summary>False if <see cref="Receive"/> has nothing to tell until the socket has an event.</summary>
    public abstract bool MayHaveUnread { get; }

    protected SocketStream Wire => wire;

    protected abstract bool IsOfferRefused { get; }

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
