namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>TLS over a socket of an event loop. Nothing here waits: each call does what it can.</summary>
internal abstract class TlsSession(HttpOffer offer) : IDisposable
{
    public abstract bool HasUnsent { get; }

    /// <summary>The system's error that ended the connection, negated; 0 without one.</summary>
    public abstract int Error { get; }

    /// <summary>Whether both sides have agreed; null while they have not.</summary>
    public abstract bool? IsSecured { get; }

    /// <summary>The name of the error, if they could not agree.</summary>
    public string Failure => Error != 0 ? RequestErrors.Of(Error)
        : offer == HttpOffer.Http2 && IsOfferRefused ? RequestErrors.NoHttp2
        : RequestErrors.TlsFailed;

    /// <summary>Whether they have agreed on HTTP/2.</summary>
    public abstract bool IsHttp2 { get; }

    /// <summary>False if <see cref="Receive"/> has nothing to tell until the socket has an event.</summary>
    public abstract bool MayHaveUnread { get; }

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
