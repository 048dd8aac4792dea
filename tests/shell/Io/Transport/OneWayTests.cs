using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

/// <summary>A gate has the address of a manager, and cannot connect to it.</summary>
public sealed class OneWayTests : IAsyncLifetime
{
    private static readonly NodeId Gate = TestPeer.GateOne;
    private static readonly NodeId Manager = TestPeer.Manager;

    // It does not listen, so it refuses connections.
    private readonly Socket _closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private TestPeer _gate = null!;

    public ValueTask InitializeAsync()
    {
        _closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var address = PeerAddress.Of((IPEndPoint)_closed.LocalEndPoint!);
        _gate = TestPeer.Listening(
            Gate, NodeRole.Gate, new Dictionary<NodeId, PeerAddress> { [Manager] = address });
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _gate.DisposeAsync();
        _closed.Dispose();
    }

    [Fact]
    public async Task It_sends_in_order_over_the_connection_that_the_manager_opened_and_all_before_it_stops()
    {
        await using var manager = await ConnectAsync();
        _gate.Send(Manager, TestPeer.Call(1));
        await manager.ReceivesAsync(Gate, TestPeer.Call(1));

        for (var i = 0; i < 200; i++) _gate.Send(Manager, TestPeer.Slot(i));
        await _gate.Transport.StopAsync();

        for (var i = 0; i < 200; i++) await manager.ReceivesAsync(Gate, TestPeer.Slot(i));
    }

    [Fact]
    public async Task It_is_told_when_that_connection_ends_and_uses_the_next_one()
    {
        for (var life = 1; life <= 2; life++)
        {
            await using (var manager = await ConnectAsync())
            {
                _gate.Send(Manager, TestPeer.Slot(life));
                await manager.ReceivesAsync(Gate, TestPeer.Slot(life));
            }

            Assert.Equal(new NodeInput.PeerLost(Manager), await _gate.NextAsync<NodeInput.PeerLost>());
        }
    }

    private async Task<TestPeer> ConnectAsync()
    {
        var manager = TestPeer.Dialing(Manager, NodeRole.Manager, TestPeer.Addresses(_gate));
        manager.Send(Gate, TestPeer.Slot(0));
        await _gate.ReceivesAsync(Manager, TestPeer.Slot(0));
        return manager;
    }
}
