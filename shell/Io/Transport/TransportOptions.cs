using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Bounds of a node's connections.</summary>
/// <param name="QueueMessagesMax">Messages that may wait for one peer.</param>
/// <param name="QueueBytesMax">Bytes that may wait for one peer; one message fits, however large.</param>
/// <param name="SessionsMax">Connections that peers may hold open here at once.</param>
/// <param name="HandshakeWithin">From the start of a connection to the peer's hello.</param>
/// <param name="StallMax">How long a peer may take to read one part of what is sent.</param>
/// <param name="WorkerLease">How long a worker goes on without a manager.</param>
/// <param name="FlushWithin">How long a stop may go on sending what is queued.</param>
public sealed record TransportOptions(
    int QueueMessagesMax,
    int QueueBytesMax,
    int SessionsMax,
    TimeSpan HandshakeWithin,
    TimeSpan StallMax,
    Duration WorkerLease,
    LinkConfig Link,
    TimeSpan FlushWithin)
{
    public static readonly TransportOptions Default = new(
        QueueMessagesMax: 16_384,
        QueueBytesMax: 32 * 1024 * 1024,
        SessionsMax: 16_384,
        HandshakeWithin: TimeSpan.FromSeconds(5),
        StallMax: TimeSpan.FromSeconds(10),
        WorkerLease: ManagerConfig.Default.LeaseTerm,
        Link: LinkConfig.For(ManagerConfig.Default.LeaseTerm),
        FlushWithin: TimeSpan.FromSeconds(1));

    /// <summary>Says who may be a peer without TLS; null if everybody may.</summary>
    internal IPortGuard? Guard { get; init; } = PortGuards.OfSystem;

    /// <summary>The options of the node with this file.</summary>
    public TransportOptions For(NodeSettings node) => node.IsOpen ? this with { Guard = null } : this;

    /// <summary>The options of a node with this role.</summary>
    public TransportOptions For(NodeRole role) =>
        role == NodeRole.Worker ? this with { Link = Link.AtWorker(WorkerLease) } : this;
}
