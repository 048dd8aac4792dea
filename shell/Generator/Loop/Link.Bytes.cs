using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>Sends and receives over an open link.</summary>
internal sealed partial class Link
{
    private const DescriptorEvents Reading = DescriptorEvents.Readable | DescriptorEvents.Ended;

    private int _socket = -1;
    private DescriptorEvents _watched;

    // Keeps what a socket without TLS has not taken.
    private SocketStream? _plain;

    /// <summary>Null without TLS.</summary>
    public TlsSession? Tls { get; private set; }

    /// <summary>Whether it keeps bytes that the socket has not taken yet.</summary>
    public bool HasUnsent => Tls?.HasUnsent ?? _plain?.HasUnsent ?? false;

    /// <summary>Goes on with what had to wait for the socket.</summary>
    public void Continue()
    {
        if (Tls is not null) Tls.Continue();
        else _plain?.Continue();
    }

    /// <summary>Sends what the socket takes, and keeps a copy of the rest.</summary>
    public void Send(ReadOnlyMemory<byte> bytes)
    {
        if (Tls is not null) Tls.Send(bytes);
        else (_plain ??= new SocketStream(_socket)).Send(bytes.Span);
    }

    /// <summary>Like <see cref="Send"/>, for an owner that keeps the rest itself; returns how many bytes it
    /// need not offer again.</summary>
    public int SendSome(ReadOnlyMemory<byte> bytes)
    {
        if (Tls is not null)
        {
            Tls.Send(bytes);
            return bytes.Length;
        }

        var sent = Os.Sockets.Send(_socket, bytes.Span);
        // After an error nothing more can be sent; there may be an answer all the same.
        return sent > 0 ? sent : sent == SocketResults.WouldWait ? 0 : bytes.Length;
    }

    /// <summary>Fills the loop's buffer. Returns how many bytes came: 0 when the other end has closed, or an
    /// error as a socket has it.</summary>
    public int Receive() =>
        Tls is null ? Os.Sockets.Receive(_socket, _loop.Buffer) : Tls.Receive(_loop.Buffer);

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
