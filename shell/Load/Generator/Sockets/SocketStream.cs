using System.Buffers;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>A socket of an event loop as a stream. It is its owner's to close.</summary>
/// <remarks>The loop's thread does everything: a read that has to wait goes on within <see cref="Continue"/>.
/// What the socket does not take at once is kept and sent later.</remarks>
internal sealed class SocketStream(ISockets sockets, int socket) : LoopStream
{
    // The bytes from _start to _end wait for the socket.
    private byte[] _unsent = [];
    private int _start;
    private int _end;

    // The last read got all that the socket had. The loop tells when there is more, so the next one need not
    // ask the system.
    private bool _isDrained;

    // The system tells an error once. If a send gets it, the next read looks like an orderly close.
    private int _sendError;

    /// <summary>The system's error that ended the connection, negated; 0 without one.</summary>
    public int Error { get; private set; }

    /// <summary>Whether the loop has to continue when the socket takes more.</summary>
    public bool HasUnsent => _end > _start;

    /// <summary>How many bytes the socket has taken.</summary>
    public long Written { get; private set; }

    /// <summary>The first byte that came since this was null.</summary>
    public byte? FirstByte { get; set; }

    /// <summary>Goes on with what had to wait; the socket is ready for some of it.</summary>
    public void Continue()
    {
        if (HasUnsent && (_start += SendSome(_unsent.AsSpan(_start.._end))) == _end) Replace([]);
        _isDrained = false;
        if (!IsReading) return;
        var received = Receive(Target.Span);
        // An error ends the stream; whoever reads it finds the reason in Error.
        if (received != SocketResults.WouldWait) EndRead(Math.Max(received, 0));
    }

    public override ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Asks whether there is something to read; the read that follows waits for it.
        if (buffer.IsEmpty) return new ValueTask<int>(0);
        var received = _isDrained ? SocketResults.WouldWait : Receive(buffer.Span);
        return received == SocketResults.WouldWait ? WaitFor(buffer) : new(Math.Max(received, 0));
    }

    public override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Send(buffer.Span);
        return ValueTask.CompletedTask;
    }

    /// <summary>How many bytes came; 0 when the other end has closed, or an error as a socket has it.
    /// </summary>
    public int Receive(Span<byte> buffer)
    {
        var received = sockets.Receive(socket, buffer);
        _isDrained = received > 0 && received < buffer.Length;
        if (received > 0) FirstByte ??= buffer[0];
        if (received is > 0 or SocketResults.WouldWait) return received;
        if (Error == 0) Error = received == 0 && _sendError == SocketResults.Reset ? _sendError : received;
        return Error;
    }

    /// <summary>Sends what the socket takes, and keeps the rest.</summary>
    public void Send(ReadOnlySpan<byte> bytes)
    {
        if (!HasUnsent) bytes = bytes[SendSome(bytes)..];
        if (bytes.IsEmpty) return;
        // With as much room as it has bytes, each byte is moved only a few times.
        if (bytes.Length > _unsent.Length - _end)
            Replace(ArrayPool<byte>.Shared.Rent((2 * (_end - _start)) + bytes.Length));
        bytes.CopyTo(_unsent.AsSpan(_end));
        _end += bytes.Length;
    }

    /// <summary>Sends what the socket takes; returns how many bytes need not be offered again.</summary>
    public int SendSome(ReadOnlySpan<byte> bytes)
    {
        var sent = sockets.Send(socket, bytes);
        if (sent == SocketResults.WouldWait) return 0;
        if (sent >= 0) Written += sent;
        else if (_sendError == 0) _sendError = sent;
        // After an error nothing more can be sent; there may be a response all the same.
        return sent < 0 ? bytes.Length : sent;
    }

    /// <summary>Whether the other end had none of the bytes from a position on when it sent what was read
    /// last. False if that is not certain.</summary>
    /// <remarks>Data and an orderly close acknowledge all that their sender has. A reset does not, so it may
    /// come from a server that has read everything.</remarks>
    public bool HadNothingFrom(long position) =>
        Written == position
        || (Error == 0 && sockets.UnacknowledgedOf(socket) >= Written - position);

    protected override void Dispose(bool disposing)
    {
        _start = _end;
        Replace([]);
        base.Dispose(disposing);
    }

    private void Replace(byte[] unsent)
    {
        _unsent.AsSpan(_start.._end).CopyTo(unsent);
        if (_unsent.Length > 0) ArrayPool<byte>.Shared.Return(_unsent);
        (_unsent, _start, _end) = (unsent, 0, _end - _start);
    }
}
