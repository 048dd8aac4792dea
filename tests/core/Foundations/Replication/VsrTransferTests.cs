using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Small.Replicas;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

public sealed class VsrTransferTests
{
    private static readonly LogPosition Far = new(100, 7);

    private readonly VsrCluster _cluster = new(3, seed: 1);

    public VsrTransferTests() => Assert.True(_cluster.Heal());

    private long View => _cluster.Nodes.Max(node => node.Replica!.View);

    [Fact]
    public void A_state_whose_last_pieces_are_missing_is_not_installed()
    {
        var (view, primary, late) = (View + 3, Member(View), Member(View + 1));
        _cluster.Receive(late, primary, new VsrMessage.NewerView(view, 0));
        var first = new VsrMessage.NewState(
            view, 0, Part: 0, view, Far.Op, Far, new WallTime(0), new byte[8], [], IsLast: false,
            HasMorePieces: true);
        Assert.Equal(VsrVerdict.Accepted, _cluster.Receive(late, primary, first));

        var rest = first with { Part = 1, Piece = null, IsLast = true, HasMorePieces = false };

        Assert.Equal(VsrVerdict.Unexpected, _cluster.Receive(late, primary, rest));
        Assert.Equal(VsrStatus.CatchingUp, _cluster.Nodes[late].Replica!.Status);
    }

    [Fact]
    public void A_view_does_not_start_if_a_voter_loses_its_disk_while_the_log_is_fetched()
    {
        var cluster = new VsrCluster(5, seed: 1);
        Assert.True(cluster.Heal());
        var (normal, next) = (cluster.Nodes[2].Replica!.View, cluster.Nodes[2].Replica!);
        cluster.Receive(2, 3, new VsrMessage.DoViewChange(7, 0, normal, Far, []));
        cluster.Receive(2, 4, new VsrMessage.DoViewChange(7, 0, normal, LogPosition.Start, []));
        cluster.Receive(2, 4, new VsrMessage.Recovery(0, Incarnation: 1, Nonce: 1));

        cluster.Receive(2, 3, new VsrMessage.NewState(
            7, 0, Part: 0, normal, Far.Op, Far, new WallTime(0), ReadOnlyMemory<byte>.Empty, [],
            IsLast: true));

        Assert.Equal(VsrStatus.ViewChange, next.Status);
    }

    [Fact]
    public void A_recovered_replica_knows_the_lives_that_its_lost_disk_knew()
    {
        var (first, second) = (Member(View + 1), Member(View + 2));
        _cluster.LoseDisk(first);
        Assert.True(_cluster.Heal());
        _cluster.LoseDisk(second);
        _cluster.Deliver<VsrMessage.Recovery>(second, Member(View));
        _cluster.Deliver<VsrMessage.RecoveryResponse>(Member(View), second);

        var verdict = _cluster.Receive(second, first, new VsrMessage.ExitView(View, Incarnation: 0));

        Assert.Equal(VsrVerdict.StaleIncarnation, verdict);
    }

    [Fact]
    public void A_replica_asks_for_the_next_view_only_when_its_transfer_stalls()
    {
        var (view, primary, late) = (View + 3, Member(View), Member(View + 1));
        _cluster.Receive(late, primary, new VsrMessage.NewerView(view, 0));

        for (var part = 0; part < 20; part++)
        {
            _cluster.Tick(late);
            _cluster.Receive(late, primary, new VsrMessage.NewState(
                view, 0, part, view, Far.Op, Far, new WallTime(0), new byte[8], [], IsLast: false,
                HasMorePieces: true));
        }

        _cluster.Sync(late, int.MaxValue);
        Assert.Empty(_cluster.Sent(late, primary).OfType<VsrMessage.ExitView>());
        for (var tick = 0; tick < 20; tick++) _cluster.Tick(late);
        _cluster.Sync(late, int.MaxValue);
        Assert.NotEmpty(_cluster.Sent(late, primary).OfType<VsrMessage.ExitView>());
    }

    private static int Member(long view) => (int)(view % 3);
}
