using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>The peers that are connected here: one connection each, the newest.</summary>
/// <remarks>A peer without an address is sent to over the connection that it opened. While there is none,
/// what is sent to it is lost, and the node is told so as soon as there is one again.</remarks>
/// <param name="dialed">The peers with an address. Each has its own queue, and is offered the
/// connection.</param>
internal sealed class AcceptedPeers(TransportContext context, IReadOnlyDictionary<NodeId, DialedPeer> dialed)
{
    private const int MissedMax = 4096;

    private readonly object _gate = new();
    private readonly Dictionary<NodeId, Entry> _entries = [];
    private readonly HashSet<NodeId> _missed = [];
    private bool _isClosed;

    /// <summary>Queues a message for a peer that connected here.</summary>
    /// <returns>The queue, to be woken; null when the message is lost.</returns>
    public SendQueue? Enqueue(NodeId to, ReadOnlySpan<byte> payload, Message message)
    {
        SendQueue? queue = null;
        lock (_gate)
        {
            if (!_entries.TryGetValue(to, out var entry))
            {
                if (_missed.Count < MissedMax) _missed.Add(to);
                context.Metrics.Dropped(1);
            }
            else if (entry.Queue!.TryAdd(payload, message))
                queue = entry.Queue;
        }

        if (queue is null && message is Message.ClientCall call)
            context.Mailbox.Signal(new NodeInput.SendFailed(to, call));
        return queue;
    }

    /// <summary>Serves a peer's connection to its end. An older one of the same peer ends first, so that
    /// nothing of it is delivered later.</summary>
    public async Task ServeAsync(
        PeerConnection connection, FrameReader frames, Hello hello, string address,
        CancellationToken cancellation)
    {
        var peer = hello.Node;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var options = context.Options;
        var known = dialed.GetValueOrDefault(peer);
        var queue = known is null ? new SendQueue(options.QueueMessagesMax, options.QueueBytesMax) : null;
        var session = new PeerSession(connection, frames, hello, context);
        var entry = new Entry(queue, new InboundConnection(session), ending);
        if (queue is not null) entry.Way.TryUse(queue);
        var (older, hasMissed) = Enter(peer, entry);
        try
        {
            if (older is not null) await older.Way.Ended;
            if (hasMissed) context.ReportLoss(peer);
            known?.Offer(entry.Way);
            context.Ids.OnConnected(hello, address, session);
            ShellLog.PeerAccepted(context.Logger, context.Self, peer, address, hello.Boot);
            context.Metrics.Connected(1);
            var reason = await session.RunAsync(entry.Way.Queue, ending.Token);
            context.Metrics.Connected(-1);
            context.Ids.OnDisconnected(peer, session, hasLeft: frames.End != "");
            ShellLog.PeerDisconnected(context.Logger, context.Self, peer.Name, address, reason);
            Leave(peer, entry);
            if (queue is not null && (context.DropQueue(peer, queue) || session.HasSent))
                context.ReportLoss(peer);
        }
        finally
        {
            Leave(peer, entry);
            entry.Way.End();
        }
    }

    /// <summary>Sends what is queued and ends every connection; those that only bring messages at
    /// once.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var entry in _entries.Values) entry.Close();
        }
    }

    public void Abort()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var entry in _entries.Values) entry.Queue?.Abort();
        }
    }

    private (Entry? Older, bool HasMissed) Enter(NodeId peer, Entry entry)
    {
        lock (_gate)
        {
            if (_entries.Remove(peer, out var older)) _ = older.Ending.CancelAsync();
            _entries.Add(peer, entry);
            if (_isClosed) entry.Close();
            return (older, _missed.Remove(peer));
        }
    }

    private void Leave(NodeId peer, Entry entry)
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(peer, out var current) && current == entry) _entries.Remove(peer);
        }

        entry.Queue?.Close();
    }

    private sealed record Entry(SendQueue? Queue, InboundConnection Way, CancellationTokenSource Ending)
    {
        public void Close()
        {
            if (Queue is not null) Queue.Close();
            else if (Way.TryWithdraw()) _ = Ending.CancelAsync();
        }
    }
}
