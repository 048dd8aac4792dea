using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>A peer whose address is known: connected to once there is something to send, and again whenever
/// the connection is lost.</summary>
/// <remarks>A connection that the peer opened serves as well, so one of the two nodes may be behind a
/// firewall. Messages stay on one connection until it ends. While the peer cannot be reached, calls fail at
/// once so that their callers can ask elsewhere; other messages wait for a while.</remarks>
internal sealed class DialedPeer
{
    private readonly NodeId _peer;
    private readonly object _gate = new();
    private readonly IReadOnlyDictionary<NodeId, PeerAddress> _addresses;
    private readonly TransportContext _context;
    private readonly SendQueue _queue;
    private readonly Backoff _backoff;
    private volatile bool _isUnreachable;
    private volatile bool _isClosed;
    private TimeSpan _wait;
    private long? _outageStarted;
    private PeerAddress _address;
    private bool _isRedialDue;
    private InboundConnection? _offered;
    private CancellationTokenSource? _connecting;

    public DialedPeer(
        NodeId peer, IReadOnlyDictionary<NodeId, PeerAddress> addresses, TransportContext context)
    {
        _peer = peer;
        (_addresses, _address) = (addresses, addresses[peer]);
        _context = context;
        var options = context.Options;
        _queue = new SendQueue(options.QueueMessagesMax, options.QueueBytesMax);
        _backoff = new Backoff(options.BackoffMin, options.BackoffMax, Random.Shared.NextDouble);
    }

    // What broke the last connection may have broken a silent one too, and its end comes only later.
    private bool HasLivelyOffer
    {
        get
        {
            lock (_gate) return _offered?.Session.SilentFor < _context.Options.SilenceMax / 2;
        }
    }

    /// <summary>Queues a message; a call that finds no way out fails at once.</summary>
    /// <returns>The queue, to be woken; null when the message is lost.</returns>
    public SendQueue? Enqueue(ReadOnlySpan<byte> payload, Message message)
    {
        var call = message as Message.ClientCall;
        var isLost = (call is not null && _isUnreachable) || !_queue.TryAdd(payload, message);
        if (isLost && call is not null) _context.Mailbox.Signal(new NodeInput.SendFailed(_peer, call));
        return isLost ? null : _queue;
    }

    /// <summary>The peer has just connected here.</summary>
    public void Offer(InboundConnection way)
    {
        lock (_gate)
        {
            _offered = way;
            _ = _connecting?.CancelAsync();
        }

        _backoff.Reset();
    }

    /// <summary>Sends what is queued, as far as the peer can be reached, and ends.</summary>
    public void Close()
    {
        _isClosed = true;
        _queue.Close();
        _backoff.Reset();
    }

    public void Abort() => _queue.Abort();

    /// <summary>Connects and sends until closed; never throws.</summary>
    public async Task RunAsync(PeerHandshake handshake, CancellationToken cancellation)
    {
        try
        {
            while (_isRedialDue || await _queue.WaitAsync(cancellation))
            {
                // Who woke this has other things to do than to dial.
                await Task.Yield();
                _isRedialDue = false;
                if (HasLivelyOffer && await TryOfferedAsync()) continue;
                if (await ServeAsync(handshake, cancellation)) continue;
                if (_isClosed) return;
                _isUnreachable = true;
                await _backoff.WaitAsync(_wait, _context.Time, cancellation);
                _isUnreachable = false;
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Sends over the connection that the peer opened, to its end; false if there is none.</summary>
    private async Task<bool> TryOfferedAsync()
    {
        InboundConnection? way;
        lock (_gate) (way, _offered) = (_offered, null);
        if (way is null || !way.TryUse(_queue)) return false;
        _outageStarted = null;
        await way.Ended;
        _context.TellLost(_peer, _queue, way.Session.HasSent);
        return true;
    }

    /// <summary>One connection, from the dial to its end; false when the next one has to wait.</summary>
    private async Task<bool> ServeAsync(PeerHandshake handshake, CancellationToken cancellation)
    {
        (_wait, _address) = (_backoff.Next(), _addresses[_peer]);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        if (!_context.Sockets.TryAdd(socket)) return false;
        using var connection = new PeerConnection(socket);
        using var frames = new FrameReader(connection);
        try
        {
            var greeting = await DialAsync(handshake, connection, frames, cancellation);
            if (greeting.Hello is { } hello) return await ServeAsync(connection, frames, hello, cancellation);
        }
        finally
        {
            _context.Sockets.Close(socket);
        }

        if (await TryOfferedAsync()) return true;
        OnUnreachable();
        return false;
    }

    private async Task<Greeting> DialAsync(
        PeerHandshake handshake, PeerConnection connection, FrameReader frames,
        CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(_context.Options.HandshakeWithin, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellation);
        try
        {
            if (!await TryConnectAsync(connection.Socket, either.Token))
                return new Greeting(null, _peer.Name, "the peer connected first");
            SocketSettings.Apply(connection.Socket, _context.Options);
            var greeting = await handshake.DialAsync(connection, frames, _peer, either.Token);
            if (greeting.Hello is not null) return greeting;
            _context.Metrics.Refused();
            ShellLog.PeerRefused(
                _context.Logger, _context.Self, _peer.Name, _address.ToString(), greeting.Fault);
            return greeting;
        }
        catch (SocketException e)
        {
            return OnDialFailed(SocketFaults.Describe(e.SocketErrorCode));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return OnDialFailed(Greeting.Late(_context.Options.HandshakeWithin).Fault);
        }
        catch (ObjectDisposedException)
        {
            return OnDialFailed("closed by this node");
        }
    }

    /// <summary>False if the peer connected here meanwhile: a firewall may never answer.</summary>
    /// <remarks>A handshake is never given up for that, or both nodes could give up theirs.</remarks>
    private async Task<bool> TryConnectAsync(Socket socket, CancellationToken cancellation)
    {
        using var connecting = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            lock (_gate) _connecting = connecting;
            if (HasLivelyOffer) return false;
            await socket.ConnectAsync(_address.Host, _address.Port, connecting.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            lock (_gate) _connecting = null;
        }
    }

    private async Task<bool> ServeAsync(
        PeerConnection connection, FrameReader frames, Hello hello, CancellationToken cancellation)
    {
        _outageStarted = null;
        var started = _context.Time.GetTimestamp();
        ShellLog.PeerConnected(_context.Logger, _context.Self, _peer, _address.ToString(), hello.Boot);
        _context.Metrics.Connected(1);
        var session = new PeerSession(connection, frames, hello, _context);
        var reason = await session.RunAsync(Task.FromResult<SendQueue?>(_queue), cancellation);
        _context.Metrics.Connected(-1);
        ShellLog.PeerDisconnected(
            _context.Logger, _context.Self, _peer.Name, _address.ToString(), reason);
        _context.TellLost(_peer, _queue, session.HasSent);
        // A peer that hangs up soon is not asked again at once; one that was there for long is.
        if (_context.Time.GetElapsedTime(started) < _context.Options.BackoffMax) return false;
        _backoff.Reset();
        // The network broke it, and the peer may have no other way to this node.
        _isRedialDue = frames.End == "" && !_isClosed;
        return true;
    }

    private Greeting OnDialFailed(string reason)
    {
        _context.Metrics.DialFailed();
        ShellLog.DialFailed(_context.Logger, _context.Self, _peer, _address.ToString(), reason, _wait);
        return new Greeting(null, _peer.Name, reason);
    }

    private void OnUnreachable()
    {
        _isUnreachable = true;
        var now = _context.Time.GetTimestamp();
        _outageStarted ??= now;
        var isOld = _context.Time.GetElapsedTime(_outageStarted.Value, now) >= _context.Options.KeepMax;
        if (isOld || _queue.HasCalls) _context.TellLost(_peer, _queue, mayHaveLeft: false);
    }
}
