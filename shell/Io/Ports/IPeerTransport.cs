using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Ports;

/// <summary>Where a host sends to. Calls queue and return at once; what cannot be queued is lost, and the
/// node learns of it through <see cref="NodeInput.PeerLost"/>.</summary>
public interface IPeerTransport
{
    void Send(NodeId to, Message message);

    /// <summary>Sends in order; what goes to one peer leaves together.</summary>
    void SendAll(IReadOnlyList<(NodeId To, Message Message)> sends)
    {
        foreach (var (to, message) in sends) Send(to, message);
    }

    void SendDatagram(NodeId to, Message message);

    /// <summary>Drops everything queued and every connection: nothing more leaves.</summary>
    void Abort();
}
