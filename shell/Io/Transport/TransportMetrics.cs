using System.Diagnostics.Metrics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>What a node sends, receives and loses.</summary>
internal sealed class TransportMetrics
{
    private readonly KeyValuePair<string, object?> _node;
    private readonly Counter<long> _messagesSent;
    private readonly Counter<long> _bytesSent;
    private readonly Counter<long> _messagesReceived;
    private readonly Counter<long> _messagesDropped;
    private readonly UpDownCounter<long> _connections;
    private readonly Counter<long> _refused;
    private readonly Counter<long> _dialsFailed;
    private readonly Counter<long> _datagramsSent;
    private readonly Counter<long> _datagramsReceived;
    private readonly Counter<long> _datagramsIgnored;

    public TransportMetrics(Meter meter, NodeId node)
    {
        _node = new("node", node.Name);
        _messagesSent = Counter(meter, "hyperscale.peers.messages.sent", "Messages sent to other nodes");
        _bytesSent = meter.CreateCounter<long>("hyperscale.peers.sent", "By", "Bytes sent to other nodes");
        _messagesReceived = Counter(
            meter, "hyperscale.peers.messages.received", "Messages received from other nodes");
        _messagesDropped = Counter(
            meter, "hyperscale.peers.messages.dropped", "Messages dropped because a queue was full");
        _connections = meter.CreateUpDownCounter<long>(
            "hyperscale.peers.connections", null, "Open connections to other nodes");
        _refused = Counter(meter, "hyperscale.peers.refused", "Connections refused in the handshake");
        _dialsFailed = Counter(meter, "hyperscale.peers.dials.failed", "Failed attempts to connect");
        _datagramsSent = Counter(meter, "hyperscale.datagrams.sent", "Datagrams sent");
        _datagramsReceived = Counter(meter, "hyperscale.datagrams.received", "Datagrams received");
        _datagramsIgnored = Counter(
            meter, "hyperscale.datagrams.ignored", "Datagrams ignored: malformed or from another cluster");
        // A query for a rate would miss the first event of a counter that appears with it.
        foreach (var rare in (Counter<long>[])[_messagesDropped, _refused, _dialsFailed]) rare.Add(0, _node);
    }

    public void Sent(int messages, long bytes)
    {
        _messagesSent.Add(messages, _node);
        _bytesSent.Add(bytes, _node);
    }

    public void Received(int messages) => _messagesReceived.Add(messages, _node);

    public void Dropped(int messages) => _messagesDropped.Add(messages, _node);

    public void Connected(int change) => _connections.Add(change, _node);

    public void Refused() => _refused.Add(1, _node);

    public void DialFailed() => _dialsFailed.Add(1, _node);

    public void DatagramSent() => _datagramsSent.Add(1, _node);

    public void DatagramReceived() => _datagramsReceived.Add(1, _node);

    public void DatagramIgnored() => _datagramsIgnored.Add(1, _node);

    private static Counter<long> Counter(Meter meter, string name, string what) =>
        meter.CreateCounter<long>(name, null, what);
}
