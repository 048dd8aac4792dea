using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Tests.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

/// <summary>Without TLS, only processes of a node's own user are its peers.</summary>
public sealed class StrangerTests
{
    private const string Refusal = "not a process of this node's user";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Another_user_gets_no_hello()
    {
        using var stranger = OtherUser.Open(SocketType.Stream);
        await using var gate = TestPeer.Listening(TestPeer.GateOne, NodeRole.Gate);

        await stranger.ConnectAsync(gate.Transport.Address!, Cancellation);
        await stranger.SendAsync(RawPeer.Framed(RawPeer.Welcome.Encode()), Cancellation);

        await gate.Log.NextAsync(Refusal);
        Assert.Equal(0, await stranger.ReceiveAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task A_worker_tells_nothing_to_another_user_who_has_the_port_of_its_manager()
    {
        using var stranger = OtherUser.Open(SocketType.Stream);
        stranger.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        stranger.Listen();
        var addresses = new Dictionary<NodeId, PeerAddress>
        {
            [TestPeer.Manager] = PeerAddress.Of((IPEndPoint)stranger.LocalEndPoint!),
        };
        await using var worker = TestPeer.Dialing(TestPeer.Worker, NodeRole.Worker, addresses);

        worker.Send(TestPeer.Manager, TestPeer.Slot(1));

        await worker.Log.NextAsync(Refusal);
        using var dialed = await stranger.AcceptAsync(Cancellation);
        Assert.Equal(0, await dialed.ReceiveAsync(new byte[1], Cancellation));
    }

    [Fact]
    public async Task A_datagram_of_another_user_is_ignored()
    {
        using var stranger = OtherUser.Open(SocketType.Dgram);
        await using var gate = TestPeer.Listening(TestPeer.GateOne, NodeRole.Gate);
        var datagram = DatagramFormat.Write("test", TestPeer.GateTwo, new BootId(1), TestPeer.Slot(1));

        await stranger.SendToAsync(datagram, gate.Transport.Address!, Cancellation);

        Assert.Contains(Refusal, await gate.Log.NextAsync("datagram"), StringComparison.Ordinal);
    }

    // The kernel shows a closed socket as one of root.
    [Fact]
    public async Task A_stranger_does_not_pass_for_root_by_closing_its_socket()
    {
        using var stranger = OtherUser.Open(SocketType.Stream);
        using var listener = PeerListener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await stranger.ConnectAsync(listener.Address, Cancellation);
        var from = (IPEndPoint)stranger.LocalEndPoint!;

        stranger.Dispose();

        Assert.False(PortGuards.OfSystem.IsOwnClient(from, listener.Address));
    }

    [Fact]
    public async Task A_system_that_names_no_users_lets_in_the_open_sockets_of_this_process()
    {
        var guard = new ProcessGuard();
        using var listener = PeerListener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var own = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var other = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await own.ConnectAsync(listener.Address, Cancellation);
        await other.ConnectAsync(listener.Address, Cancellation);

        guard.Add(listener.Stream);
        guard.Add(own);

        Assert.True(guard.IsOwnClient((IPEndPoint)own.LocalEndPoint!, listener.Address));
        Assert.False(guard.IsOwnClient((IPEndPoint)other.LocalEndPoint!, listener.Address));
        Assert.True(guard.IsOwnListener(listener.Address));
        listener.Dispose();
        Assert.False(guard.IsOwnListener(listener.Address));
    }
}
