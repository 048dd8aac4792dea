using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

/// <summary>Nodes with TLS talk to each other, and to nobody without the right certificate.</summary>
public sealed class PeerTlsTests : IAsyncLifetime
{
    private readonly CertificateFolder _folder = new();
    private readonly TestPeer _manager;

    public PeerTlsTests() => _manager = TestPeer.Listening(
        TestPeer.Manager, NodeRole.Manager, certificates: _folder.Of(NodeRole.Manager, TestPeer.Manager));

    private IReadOnlyDictionary<NodeId, PeerAddress> ToManager => TestPeer.Addresses(_manager);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _manager.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Messages_and_datagrams_go_both_ways()
    {
        await using var worker = Worker();

        worker.Send(TestPeer.Manager, TestPeer.Slot(1));
        await _manager.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(1));
        _manager.Send(TestPeer.Worker, TestPeer.Slot(2));
        await worker.ReceivesAsync(TestPeer.Manager, TestPeer.Slot(2));
        worker.Transport.SendDatagram(TestPeer.Manager, TestPeer.Slot(3));
        await _manager.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(3));
    }

    [Fact]
    public async Task Many_large_messages_arrive_in_order()
    {
        const int count = 2000;
        await using var worker = Worker();
        for (var i = 0; i < count; i++) worker.Send(TestPeer.Manager, TestPeer.Slot(i));
        for (var i = 0; i < count; i++) await _manager.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(i));
    }

    [Theory]
    [InlineData("role", "is for hyperscale:test/gate/gate-1, not for hyperscale:test/worker/worker-1")]
    [InlineData("node", "is for hyperscale:test/worker/worker-2, not for hyperscale:test/worker/worker-1")]
    [InlineData("cluster", "is for hyperscale:other/worker/worker-1, not for hyperscale:test/worker/")]
    [InlineData("authority", "its certificate is from another CA, 'CN=hyperscale authority of test'")]
    [InlineData("expired", "its certificate expired on 20")]
    public async Task A_peer_with_the_wrong_certificate_is_refused(string what, string reason)
    {
        var own = CertificateFolder.NameOf(NodeRole.Worker, TestPeer.Worker);
        using var raw = await RawPeer.ConnectAsync(_manager.Address!);
        await raw.ProtectAsync(what switch
        {
            "role" => _folder.Issue(CertificateFolder.NameOf(NodeRole.Gate, TestPeer.GateOne)),
            "node" => _folder.Issue(CertificateFolder.NameOf(NodeRole.Worker, NodeId.Of("worker-2"))),
            "cluster" => _folder.Issue(CertificateNames.Of("other", NodeRole.Worker, TestPeer.Worker)),
            "expired" => _folder.IssueExpired(own),
            _ => CertificateFolder.Foreign.Issue(own, [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1)),
        });
        try
        {
            await raw.SayAsync([
                .. RawPeer.Framed(RawPeer.Welcome.Encode()), .. RawPeer.Framed(TestPeer.Slot(9)),
            ]);
            Assert.Equal(0, await raw.HearEndAsync());
        }
        // The node has closed the connection already.
        catch (IOException)
        {
        }

        Assert.Contains(reason, await _manager.Log.NextAsync("refused"), StringComparison.Ordinal);
        await using var worker = Worker();
        worker.Send(TestPeer.Manager, TestPeer.Slot(1));
        await _manager.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(1));
    }

    [Fact]
    public async Task A_node_does_not_talk_to_another_one_at_the_address_of_its_peer()
    {
        var other = CertificateFolder.NameOf(NodeRole.Worker, TestPeer.Worker);
        await using var gate = TestPeer.Listening(
            TestPeer.GateTwo, NodeRole.Gate, certificates: _folder.Named(other, TestPeer.GateTwo));
        await using var client = TestPeer.Dialing(
            TestPeer.GateOne, NodeRole.Gate, TestPeer.Addresses(gate),
            certificates: _folder.Of(NodeRole.Gate, TestPeer.GateOne));

        client.Send(TestPeer.GateTwo, TestPeer.Slot(1));

        Assert.Contains(
            $"its certificate is for {other}, not for hyperscale:test/gate/gate-2",
            await client.Log.NextAsync("refused"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_whose_certificate_is_refused_hears_where_to_look()
    {
        var other = CertificateFolder.NameOf(NodeRole.Worker, NodeId.Of("worker-2"));
        await using var worker = TestPeer.Dialing(
            TestPeer.Worker, NodeRole.Worker, ToManager, certificates: _folder.Named(other, TestPeer.Worker));

        worker.Send(TestPeer.Manager, TestPeer.Slot(1));

        await _manager.Log.NextAsync($"its certificate is for {other}");
        await worker.Log.NextAsync("its log says why");
    }

    [Fact]
    public async Task A_node_without_TLS_is_refused_and_both_logs_say_why()
    {
        await using var worker = TestPeer.Dialing(TestPeer.Worker, NodeRole.Worker, ToManager);

        worker.Send(TestPeer.Manager, TestPeer.Slot(1));

        await _manager.Log.NextAsync("refused: this node uses TLS and the peer does not");
        await worker.Log.NextAsync("refused: the peer uses TLS and this node does not");
    }

    [Fact]
    public async Task A_node_with_TLS_refuses_one_without_and_both_logs_say_why()
    {
        await using var plain = TestPeer.Listening(TestPeer.GateTwo, NodeRole.Gate);
        await using var gate = TestPeer.Dialing(
            TestPeer.GateOne, NodeRole.Gate, TestPeer.Addresses(plain),
            certificates: _folder.Of(NodeRole.Gate, TestPeer.GateOne));

        gate.Send(TestPeer.GateTwo, TestPeer.Slot(1));

        await plain.Log.NextAsync("refused: the peer uses TLS and this node does not");
        await gate.Log.NextAsync("refused: this node uses TLS and the peer does not");
    }

    private TestPeer Worker() => TestPeer.Dialing(
        TestPeer.Worker, NodeRole.Worker, ToManager,
        certificates: _folder.Of(NodeRole.Worker, TestPeer.Worker));
}
