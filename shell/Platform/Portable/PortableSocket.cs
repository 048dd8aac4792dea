using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Makes a socket that tells when its calls have ended into one that tells when it is ready.
/// </summary>
/// <remarks>It is readable once a read into a buffer of its own has ended, and writable while no connect or
/// write is under way. One thread uses it. .NET's threads only note that a call has ended, and when: so a
/// busy loop adds nothing to the time of a response.</remarks>
internal sealed class PortableSocket : Watchable
{
    private const int InboxBytes = 4 * 1024;
    private const int OutboxBytes = 64 * 1024;

    // SIO_TCP_INITIAL_RTO of Windows takes a round trip, here "unspecified", and a number of retransmissions.
    private const int InitialTimeoutCode = unchecked((int)0x98000011);
    private const byte NoRetransmissions = 0xFE;

    private readonly Socket _socket;
    private readonly SocketAsyncEventArgs _read = new(unsafeSuppressExecutionContextFlow: true);
    private readonly SocketAsyncEventArgs _write = new(unsafeSuppressExecutionContextFlow: true);
    private volatile bool _isReading;
    private volatile bool _isWriting;

    // A read was begun, and not all that it brings was passed on.
    private bool _hasRead;
    private int _taken;
    private long _readAt;
    private long _writtenAt;
    private long _connectBegan;
    private bool _isClosed;

    // The system tells it once, maybe to a call that has bytes to return.
    private int _error;

    public PortableSocket(Socket socket)
    {
        _socket = socket;
        (_socket.NoDelay, _socket.Blocking) = (true, false);
        _read.SetBuffer(new byte[InboxBytes], 0, InboxBytes);
        _read.Completed += (_, _) => OnRead();
        _write.Completed += (_, _) => OnWritten();
    }

    /// <summary>To be asked when it is first writable.</summary>
    public int Bind(EndPoint address)
    {
        try
        {
            _socket.Bind(address);
            return 0;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.AddressNotAvailable
                ? SocketResults.ForeignAddress
                : ResultOf(e.SocketErrorCode);
        }
    }

    public int ConnectError => ResultOf(_write.SocketError);

    /// <inheritdoc cref="ConnectError"/>
    public long? ConnectTime => _isWriting ? null : _writtenAt - _connectBegan;

    /// <summary>When the bytes in its buffer came; 0 without any.</summary>
    public long Arrival => _hasRead && !_isReading ? _readAt : 0;

    public static int ResultOf(SocketError error) => error switch
    {
        SocketError.Success => 0,
        SocketError.WouldBlock => SocketResults.WouldWait,
        SocketError.ConnectionRefused => SocketResults.Refused,
        SocketError.ConnectionReset => SocketResults.Reset,
        SocketError.Shutdown => SocketResults.BrokenPipe,
        SocketError.ConnectionAborted => SocketResults.Aborted,
        SocketError.TimedOut => SocketResults.TimedOut,
        SocketError.NetworkUnreachable => SocketResults.NetworkUnreachable,
        SocketError.HostUnreachable => SocketResults.HostUnreachable,
        // Windows has the last two for this.
        SocketError.AddressNotAvailable or SocketError.AddressAlreadyInUse
            or SocketError.NoBufferSpaceAvailable => SocketResults.NoPortFree,
        _ => SocketResults.Failed,
    };

    public int Connect(IPEndPoint address)
    {
        (_write.RemoteEndPoint, _connectBegan, _isWriting) = (address, StopwatchClock.Nanoseconds, true);
        if (OperatingSystem.IsWindows() && IPAddress.IsLoopback(address.Address)) TryOnlyOnce();
        try
        {
            if (_socket.ConnectAsync(_write)) return SocketResults.InProgress;
        }
        // Windows takes the local port first.
        catch (SocketException e)
        {
            return ResultOf(e.SocketErrorCode);
        }

        OnWritten();
        return ConnectError;
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        if (_isWriting) return SocketResults.WouldWait;
        var sent = _socket.Send(bytes, SocketFlags.None, out var error);
        // The response gets its time only if a read waits for it, and the loop's next look can be late.
        if (TryBeginRead() && !_isReading) TellQueue();
        // macOS says so when it is short of memory for a moment.
        if (error == SocketError.NoBufferSpaceAvailable) return SocketResults.WouldWait;
        if (error != SocketError.WouldBlock) return error == SocketError.Success ? sent : ResultOf(error);
        if (sent > 0) return sent;
        // Only a write that waits tells when there is room again. If it fails, the next read shows why.
        var piece = bytes[..Math.Min(bytes.Length, OutboxBytes)].ToArray();
        _write.SetBuffer(piece);
        _isWriting = true;
        if (!_socket.SendAsync(_write)) OnWritten();
        return piece.Length;
    }

    /// <param name="arrival">When the last of these bytes came.</param>
    public int Receive(Span<byte> buffer, out long arrival)
    {
        arrival = 0;
        if (_isReading) return SocketResults.WouldWait;
        if (_error != 0) return _error;
        if (!_hasRead) return ReceiveNow(buffer, ref arrival);
        // The end and an error stay, so each further call gets them too.
        if (_read.SocketError != SocketError.Success) return ResultOf(_read.SocketError);
        if (_read.BytesTransferred == 0) return 0;
        var length = Math.Min(buffer.Length, _read.BytesTransferred - _taken);
        _read.Buffer.AsSpan(_taken, length).CopyTo(buffer);
        (_taken, arrival) = (_taken + length, _readAt);
        _hasRead = _taken < _read.BytesTransferred;
        if (_taken < InboxBytes || length == buffer.Length) return length;
        return length + Math.Max(0, ReceiveNow(buffer[length..], ref arrival));
    }

    public override DescriptorEvents Look()
    {
        if (_isClosed) return DescriptorEvents.None;
        var events = _isWriting ? DescriptorEvents.None : DescriptorEvents.Writable;
        if (!Watched.HasFlag(DescriptorEvents.Readable)) return events & Watched;
        TryBeginRead();
        if (!_isReading) events |= DescriptorEvents.Readable | (HasEnded() ? DescriptorEvents.Ended : 0);
        return events & Watched;
    }

    public override void Dispose()
    {
        _isClosed = true;
        try
        {
            // Else .NET resets a connection that has a read under way.
            if (_isReading) _socket.Shutdown(SocketShutdown.Send);
        }
        // The other end has reset it already.
        catch (SocketException)
        {
        }

        _socket.Dispose();
        _read.Dispose();
        _write.Dispose();
    }

    // Else Windows asks a closed port for 2 s, which "localhost" adds to the latency of an IPv4 server.
    private void TryOnlyOnce()
    {
        try
        {
            _socket.IOControl(InitialTimeoutCode, [0xFF, 0xFF, NoRetransmissions, 0], null);
        }
        // An older Windows goes on waiting.
        catch (SocketException)
        {
        }
    }

    private bool TryBeginRead()
    {
        if (_hasRead) return false;
        (_hasRead, _taken, _isReading) = (true, 0, true);
        if (!_socket.ReceiveAsync(_read)) (_readAt, _isReading) = (StopwatchClock.Nanoseconds, false);
        return true;
    }

    private bool HasEnded()
    {
        try
        {
            return _read.BytesTransferred == 0
                || (_socket.Poll(0, SelectMode.SelectRead) && _socket.Available == 0);
        }
        // Nothing more comes over a broken connection.
        catch (SocketException)
        {
            return true;
        }
    }

    private int ReceiveNow(Span<byte> buffer, ref long arrival)
    {
        var received = _socket.Receive(buffer, SocketFlags.None, out var error);
        if (received > 0) arrival = StopwatchClock.Nanoseconds;
        if (error is not (SocketError.Success or SocketError.WouldBlock)) _error = ResultOf(error);
        return error == SocketError.Success ? received : ResultOf(error);
    }

    private void OnRead()
    {
        _readAt = StopwatchClock.Nanoseconds;
        _isReading = false;
        TellQueue();
    }

    private void OnWritten()
    {
        _writtenAt = StopwatchClock.Nanoseconds;
        _isWriting = false;
        TellQueue();
    }
}
