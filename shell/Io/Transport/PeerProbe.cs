using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>What a try of one connection showed.</summary>
/// <param name="Hello">The peer's; null if the nodes cannot talk, and <paramref name="Fault"/> says
/// why.</param>
/// <param name="IsReached">Whether something took the connection.</param>
internal sealed record ProbeResult(Hello? Hello, string Fault, bool IsReached);

/// <summary>Connects to a peer as a node would, up to the hellos. The peer's connection with the running node
/// stays as it is.</summary>
internal sealed class PeerProbe(NodeSettings node, NodeCertificates? certificates)
{
    private static readonly TimeSpan Within = TransportOptions.Default.HandshakeWithin;

    private readonly PeerHandshake _handshake = new(
        new Hello(
            ProtocolVersion.Current, node.Topology.ClusterId, node.Role, node.Datacenter, node.Id, default)
        {
            IsProbe = true,
            Layout = node.Role == NodeRole.Worker
                ? null
                : DataLayout.Of(node.Topology, node.Id).Digest(LayoutOrigin.Unknown),
        },
        node.Topology.Members, certificates is null ? null : new PeerTls(certificates),
        TransportOptions.Default.For(node));

    public async Task<ProbeResult> TryAsync(NodeId peer, CancellationToken cancellation)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        late.CancelAfter(Within);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var connection = new PeerConnection(socket);
        using var frames = new FrameReader(connection);
        var (address, isReached) = (node.Addresses[peer], false);
        try
        {
            await socket.ConnectAsync(address.Host, address.Port, late.Token);
            isReached = true;
            var greeting = await _handshake.DialAsync(connection, frames, peer, late.Token);
            return new ProbeResult(greeting.Hello, greeting.Fault, isReached);
        }
        catch (SocketException e)
        {
            return new ProbeResult(null, SocketFaults.Describe(e.SocketErrorCode), isReached);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            var fault = isReached ? Greeting.Late(Within).Fault : SocketFaults.Describe(SocketError.TimedOut);
            return new ProbeResult(null, fault, isReached);
        }
    }
}
