using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>A socket of an event loop as a stream. It is its owner's to close.</summary>
/// <remarks>The loop's thread does everything: a read that has to wait goes on within <see cref="Continue"/>.
/// What the socket does not take at once is kept and sent later.</remarks>
internal sealed class SocketStream(int socket) : LoopStream
{
    private byte[] _unsent = [];

    // The last read got all that the socket had. The loop tells when there is more, so the next one need not
    // ask the system.
    private bool _isDrained;

    /// <summary>The system's error that ended the connection, negated; 0 without one.</summary>
    public int Error { get; private set; }

    /// <summary>Whether the loop has to continue when the socket takes more.</summary>
    public bool HasUnsent => _unsent.Length > 0;

    /// <summary>Goes on with what had to wait; the socket is ready for some of it.</summary>
    public void Continue()
    {
        if (HasUnsent)
        {
            var unsent = _unsent;
            _unsent = [];
            Send(unsent);
        }

        _isDrained = false;
        if (!IsReading) return;
        var received = Receive(Target.Span);
        if (received != SocketResults.WouldWait) Take(received);
    }

    public override ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Asks whether there is something to read; the read that follows waits for it.
        if (buffer.IsEmpty) return new ValueTask<int>(0);
        var received = _isDrained ? SocketResults.WouldWait : Receive(buffer.Span);
        if (received >= 0) return new ValueTask<int>(received);
        var waiting = WaitFor(buffer);
        if (received != SocketResults.WouldWait) Take(received);
        return waiting;
    }

    public override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Send(buffer.Span);
        return ValueTask.CompletedTask;
    }

    private int Receive(Span<byte> buffer)
    {
        var received = Os.Sockets.Receive(socket, buffer);
        _isDrained = received > 0 && received < buffer.Length;
        return received;
    }

    private void Take(int received)
    {
        if (received < 0) Error = received;
        // An error ends the stream; whoever reads it finds the reason in Error.
        EndRead(Math.Max(received, 0));
    }

    /// <summary>Sends what the socket takes, and keeps the rest.</summary>
    public void Send(ReadOnlySpan<byte> bytes)
    {
        if (!HasUnsent)
        {
            var sent = Os.Sockets.Send(socket, bytes);
            // A connection that is broken shows so when it is read.
            if (sent < 0 && sent != SocketResults.WouldWait) return;
            bytes = bytes[Math.Max(sent, 0)..];
        }

        if (!bytes.IsEmpty) _unsent = [.. _unsent, .. bytes];
    }
}
