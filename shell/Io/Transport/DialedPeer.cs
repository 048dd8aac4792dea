using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;
using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Runs the <see cref="PeerLink"/> to a peer whose address is known, on real sockets.</summary>
/// <remarks>One lock covers each step and its change of the queue, so the link knows what the queue
/// holds.</remarks>
internal sealed class DialedPeer : IInboundView
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly NodeId _peer;
    private readonly object _gate = new();
    private readonly IReadOnlyDictionary<NodeId, PeerAddress> _addresses;
    private readonly TransportContext _context;
    private readonly SendQueue _queue;
    private readonly PeerLink _link;
    private readonly Outbox<LinkEffect> _effects = new();
    private readonly long _origin;

    // The effects that take time. The link waits for the end of one before it asks for the next.
    private readonly Channel<LinkEffect> _work = Channel.CreateBounded<LinkEffect>(1);
    private InboundConnection? _inbound;
    private volatile bool _isUnreachable;
    private TaskCompletionSource _dialCancelled = new();

    public DialedPeer(
        NodeId peer, IReadOnlyDictionary<NodeId, PeerAddress> addresses, TransportContext context)
    {
        (_peer, _addresses, _context, _origin) = (peer, addresses, context, context.Time.GetTimestamp());
        _queue = new SendQueue(context.Options.QueueMessagesMax, context.Options.QueueBytesMax);
        _link = new PeerLink(context.Options.Link, this, new Rng((ulong)Random.Shared.NextInt64()));
    }

    /// <summary>Whether the last dial failed.</summary>
    public bool IsUnreachable => _isUnreachable;

    Duration? IInboundView.SilentFor =>
        _inbound is { IsFree: true } inbound ? inbound.Session.SilentFor.ToDuration() : null;

    private Instant Now => Instant.Zero + _context.Time.GetElapsedTime(_origin).ToDuration();

    /// <summary>What is left of the pause before the next dial; null if there is none.</summary>
    private TimeSpan? Pause
    {
        get
        {
            Instant end;
            lock (_gate) end = _link.NextDeadline;
            // Timers count whole milliseconds.
            return end == Instant.Never
                ? null
                : TimeSpan.FromMilliseconds(Math.Max(0, (end - Now).Milliseconds) + 1);
        }
    }

    /// <summary>Queues a message; a call that finds no way out fails at once.</summary>
    /// <returns>The queue, to be woken; null when the message is lost.</returns>
    public SendQueue? Enqueue(ReadOnlySpan<byte> payload, Message message)
    {
        lock (_gate)
        {
            var verdict = Step(LinkInput.Sent.Of(message is Message.ClientCall));
            if (verdict == LinkVerdict.Accepted && _queue.TryAdd(payload, message)) return _queue;
        }

        if (message is Message.ClientCall) _context.Mailbox.Signal(new NodeInput.SendFailed(_peer, message));
        return null;
    }

    /// <summary>The peer has just connected here.</summary>
    public void Offer(InboundConnection inbound)
    {
        lock (_gate)
        {
            _inbound = inbound;
            Step(new LinkInput.PeerConnected());
        }
    }

    /// <summary>Sends what is queued, as far as the peer can be reached, and ends.</summary>
    public void Close()
    {
        Step(new LinkInput.Closed());
        _queue.Close();
    }

    public void Abort() => _queue.Abort();

    /// <summary>Connects and sends until closed.</summary>
    public async Task RunAsync(PeerHandshake handshake, CancellationToken cancellation)
    {
        try
        {
            for (LinkEffect work; (work = await NextWorkAsync(cancellation)) != LinkEffect.Stop;)
                await (work == LinkEffect.Dial ? DialAsync(handshake, cancellation) : UseInboundAsync());
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
        }
    }

    private LinkVerdict Step(LinkInput input)
    {
        lock (_gate)
        {
            _effects.Clear();
            var verdict = _link.Step(input, Now, _effects);
            foreach (var effect in _effects) CarryOut(effect);
            return verdict;
        }
    }

    private void CarryOut(LinkEffect effect)
    {
        switch (effect)
        {
            case LinkEffect.CancelDial: _dialCancelled.TrySetResult(); break;
            case LinkEffect.DropQueue: _context.DropQueue(_peer, _queue); break;
            case LinkEffect.ReportLoss: _context.ReportLoss(_peer); break;
            case LinkEffect.Dial or LinkEffect.UseInbound or LinkEffect.Stop:
                _dialCancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
                Invariant.Holds(_work.Writer.TryWrite(effect));
                break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    private async Task<LinkEffect> NextWorkAsync(CancellationToken cancellation)
    {
        var next = _work.Reader.ReadAsync(cancellation).AsTask();
        while (!next.IsCompleted && Pause is { } pause)
        {
            await ((Task)next.WaitAsync(pause, _context.Time, cancellation))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Step(new LinkInput.Tick());
        }

        return await next;
    }

    private async Task UseInboundAsync()
    {
        InboundConnection inbound;
        lock (_gate) inbound = _inbound!;
        if (inbound.TryUse(_queue)) await inbound.Ended;
        Step(new LinkInput.Ended(inbound.Session.HasSent, IsBroken: false));
    }

    /// <summary>One connection, from the dial to its end.</summary>
    private async Task DialAsync(PeerHandshake handshake, CancellationToken cancellation)
    {
        var address = _addresses[_peer];
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var connection = new PeerConnection(socket);
        using var frames = new FrameReader(connection);
        using var late = new CancellationTokenSource(_context.Options.HandshakeWithin, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellation);
        Hello? hello = null;
        string? fault = null;
        try
        {
            if (_context.Sockets.TryAdd(socket) && await TryConnectAsync(socket, address, either.Token))
                hello = await GreetAsync(handshake, connection, frames, address, either.Token);
        }
        catch (Exception e) when (FaultOf(e, cancellation) is { } reason)
        {
            fault = reason;
        }
        finally
        {
            if (hello is null) _context.Sockets.Close(socket);
        }

        _isUnreachable = hello is null;
        if (hello is null) OnDialFailed(address, fault);
        else await ServeAsync(connection, frames, hello, address, cancellation);
    }

    /// <summary>False if the link cancelled the dial.</summary>
    private async Task<bool> TryConnectAsync(Socket socket, PeerAddress address, CancellationToken late)
    {
        Task cancelled;
        lock (_gate) cancelled = _dialCancelled.Task;
        if (cancelled.IsCompleted) return false;
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(late);
        var connecting = socket.ConnectAsync(address.Host, address.Port, giveUp.Token).AsTask();
        if (await Task.WhenAny(connecting, cancelled) == cancelled)
        {
            await giveUp.CancelAsync();
            await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return false;
        }

        await connecting;
        SocketSettings.Apply(socket, _context.Options);
        return true;
    }

    private async Task<Hello?> GreetAsync(
        PeerHandshake handshake, PeerConnection connection, FrameReader frames, PeerAddress address,
        CancellationToken late)
    {
        var greeting = await handshake.DialAsync(connection, frames, _peer, late);
        if (handshake.MustStop(_peer, greeting, Now)) _context.Fail(new IdTakenException(greeting.Fault));
        if (greeting.Hello is { } hello)
        {
            // The second process learns it when it dials this node.
            if (await _context.Ids.FindOtherAsync(hello, late) is not { } other) return hello;
            greeting = greeting with { Fault = Handshake.IdTaken(hello, other) };
        }

        _context.Metrics.Refused();
        ShellLog.PeerRefused(_context.Logger, _context.Self, _peer.Name, address.ToString(), greeting.Fault);
        return null;
    }

    private async Task ServeAsync(
        PeerConnection connection, FrameReader frames, Hello hello, PeerAddress address,
        CancellationToken cancellation)
    {
        var session = new PeerSession(connection, frames, hello, _context);
        try
        {
            Step(new LinkInput.Connected());
            _context.Ids.OnConnected(hello, address.ToString(), session);
            ShellLog.PeerConnected(_context.Logger, _context.Self, _peer, address.ToString(), hello.Boot);
            _context.Metrics.Connected(1);
            await using var watch = _context.Time.CreateTimer(LeaveIfMoved, null, LookInterval, LookInterval);
            var reason = await session.RunAsync(Task.FromResult<SendQueue?>(_queue), cancellation);
            _context.Metrics.Connected(-1);
            _context.Ids.OnDisconnected(_peer, session, hasLeft: frames.End != "");
            ShellLog.PeerDisconnected(_context.Logger, _context.Self, _peer.Name, address.ToString(), reason);
        }
        finally
        {
            _context.Sockets.Close(connection.Socket);
        }

        Step(new LinkInput.Ended(session.HasSent, IsBroken: frames.End == ""));

        // A frozen process keeps its connections open.
        void LeaveIfMoved(object? state)
        {
            var isSilent = session.SilentFor.ToDuration() > _context.Options.Link.SilenceMax;
            if (isSilent && _addresses[_peer] != address) session.End();
        }
    }

    /// <param name="fault">Null if the network did nothing wrong.</param>
    private void OnDialFailed(PeerAddress address, string? fault)
    {
        Step(new LinkInput.DialFailed());
        if (fault is null) return;
        _context.Metrics.DialFailed();
        // Without a pause the node is stopping, or the peer has connected to it.
        if (Pause?.ToDuration() is { } pause)
            ShellLog.DialFailed(_context.Logger, _context.Self, _peer, address.ToString(), fault, pause);
    }

    private string? FaultOf(Exception e, CancellationToken cancellation) => e switch
    {
        SocketException socket => SocketFaults.Describe(socket.SocketErrorCode),
        OperationCanceledException when !cancellation.IsCancellationRequested =>
            Greeting.Late(_context.Options.HandshakeWithin).Fault,
        ObjectDisposedException => "closed by this node",
        _ => null,
    };
}
