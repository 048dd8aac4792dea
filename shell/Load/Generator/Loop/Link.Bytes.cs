using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Sends and receives over an open link.</summary>
internal sealed partial class Link
{
    private const DescriptorEvents Reading = DescriptorEvents.Readable | DescriptorEvents.Ended;

    // So much is encrypted at once. It is all that a link keeps of an upload.
    private const int PieceBytesMax = 64 * 1024;

    private int _socket = -1;
    private DescriptorEvents _watched;

    // Null until the socket is connected.
    private SocketStream? _wire;

    /// <summary>Null without TLS.</summary>
    public TlsSession? Tls { get; private set; }

    /// <summary>Null without a socket.</summary>
    public (int Socket, DescriptorEvents Events, long Key)? Watched =>
        _key < 0 ? null : (_socket, _watched, _key);

    /// <summary>Whether it keeps bytes that the socket has not taken yet.</summary>
    public bool HasUnsent => _wire?.HasUnsent == true;

    /// <summary>How many bytes the socket has taken.</summary>
    public long Written => _wire?.Written ?? 0;

    /// <summary>Goes on with what had to wait for the socket.</summary>
    public void Continue()
    {
        if (Tls is null)
        {
            _wire?.Continue();
            return;
        }

        Tls.Continue();
        NoteArrival();
    }

    /// <summary>Sends what the socket takes, and keeps a copy of the rest.</summary>
    public void Send(ReadOnlyMemory<byte> bytes)
    {
        if (Tls is not null) Tls.Send(bytes);
        else _wire!.Send(bytes.Span);
    }

    /// <summary>Like <see cref="Send"/>, for an owner that keeps the rest itself; returns how many bytes it
    /// need not offer again.</summary>
    public int SendSome(ReadOnlyMemory<byte> bytes)
    {
        if (Tls is null) return _wire!.SendSome(bytes.Span);
        if (HasUnsent || Tls.IsHolding) return 0;
        var piece = bytes[..Math.Min(bytes.Length, PieceBytesMax)];
        Tls.Send(piece);
        return piece.Length;
    }

    /// <summary>Fills the loop's buffer. Returns how many bytes came: 0 when the other end has closed, or an
    /// error as a socket has it.</summary>
    public int Receive()
    {
        var received = Tls is null ? _wire!.Receive(_loop.Buffer) : Tls.Receive(_loop.Buffer);
        NoteArrival();
        return received;
    }

    /// <param name="received">What <see cref="Receive"/> has returned in place of a count.</param>
    public string NameOfEnd(int received) =>
        Tls?.Fault ?? (received == 0 ? RequestErrors.Closed : SocketErrors.Of(received));

    /// <summary>Whether the request is sent again. Asks the socket if the decision depends on it.</summary>
    /// <param name="written">The value of <see cref="Written"/> before the request.</param>
    public bool MayResend(EndedTry ended, long written) => ended.DecideResend() switch
    {
        Resend.No => false,
        Resend.Yes => true,
        Resend.IfNothingArrived => _wire!.HadNothingFrom(written),
    };

    public void WatchUnsent() => Watch(HasUnsent);

    /// <param name="wantsToWrite">Whether the owner also hears when the socket takes more.</param>
    public void Watch(bool wantsToWrite)
    {
        var events = wantsToWrite ? Reading | DescriptorEvents.Writable : Reading;
        if (_watched == events) return;
        _watched = events;
        _loop.Queue.Change(_socket, events, _key);
    }
}
