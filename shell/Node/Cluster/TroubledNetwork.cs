using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Node.Cluster;

/// <summary>Stands between the nodes of one process and their sockets, and loses or delays messages.
/// </summary>
/// <remarks>A place is a node or a datacenter. Nodes are not told of a cut: they miss their peers, as they
/// would behind a broken link.</remarks>
internal sealed class TroubledNetwork
{
    private readonly object _lock = new();
    private readonly HashSet<string> _cut = [];
    private readonly Dictionary<string, TimeSpan> _slowStarts = [];
    private readonly HashSet<(Link From, NodeId To)> _losses = [];

    public static bool IsIn(NodeId node, string place) =>
        node.Name == place || node.Name.StartsWith($"{place}/", StringComparison.Ordinal);

    public IPeerTransport Around(NodeId node, IPeerTransport sockets, IMailbox<NodeInput> mailbox) =>
        new Link(this, node, sockets, mailbox);

    /// <summary>No message enters or leaves the place.</summary>
    public void CutOff(string place)
    {
        lock (_lock) _cut.Add(place);
    }

    /// <summary>New jobs reach the datacenter so much later. Heartbeats stay quick, so only jobs show it.
    /// </summary>
    public void SlowStart(string datacenter, TimeSpan delay)
    {
        lock (_lock) _slowStarts[datacenter] = delay;
    }

    public void Mend(string place)
    {
        lock (_lock)
        {
            _cut.Remove(place);
            _slowStarts.Remove(place);
            // A connection that comes back tells its node that messages were lost.
            foreach (var loss in _losses.Where(one => !IsCut(one.From.Node, one.To)).ToList())
            {
                _losses.Remove(loss);
                loss.From.Mailbox.Signal(new NodeInput.PeerLost(loss.To));
            }
        }
    }

    private bool IsCut(NodeId from, NodeId to) => _cut.Any(place => IsIn(from, place) != IsIn(to, place));

    /// <summary>Null if the message is lost.</summary>
    private TimeSpan? DelayOf(Link from, NodeId to, Message message)
    {
        lock (_lock)
        {
            if (IsCut(from.Node, to))
            {
                _losses.Add((from, to));
                return null;
            }
            return message is Message.ReserveSlot
                ? _slowStarts.FirstOrDefault(slow => IsIn(to, slow.Key)).Value
                : TimeSpan.Zero;
        }
    }

    private sealed record Link(
        TroubledNetwork Network, NodeId Node, IPeerTransport Sockets, IMailbox<NodeInput> Mailbox)
        : IPeerTransport
    {
        public void Send(NodeId to, Message message) => SendAll([(to, message)]);

        public void SendAll(IReadOnlyList<(NodeId To, Message Message)> sends)
        {
            var prompt = new List<(NodeId, Message)>(sends.Count);
            foreach (var (to, message) in sends)
            {
                var delay = Network.DelayOf(this, to, message);
                if (delay == TimeSpan.Zero) prompt.Add((to, message));
                else if (delay is { } time) _ = SendLaterAsync(to, message, time);
            }
            Sockets.SendAll(prompt);
        }

        public void SendDatagram(NodeId to, Message message)
        {
            if (Network.DelayOf(this, to, message) is not null) Sockets.SendDatagram(to, message);
        }

        public void Abort() => Sockets.Abort();

        private async Task SendLaterAsync(NodeId to, Message message, TimeSpan delay)
        {
            await Task.Delay(delay);
            if (Network.DelayOf(this, to, message) is not null) Sockets.Send(to, message);
        }
    }
}
