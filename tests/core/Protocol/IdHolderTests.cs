using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Protocol;

public sealed class IdHolderTests
{
    private static readonly NodeId Peer = NodeId.Of("manager-2");

    private static readonly Hello First =
        new(ProtocolVersion.Current, "test", NodeRole.Worker, "east", NodeId.Of("one"), new BootId(1));

    private static readonly Hello Second = First with { Boot = new BootId(2) };
    private static readonly Hello Clone = First with { Role = NodeRole.Manager, Process = 512 };

    [Fact]
    public void The_holder_itself_connects_again_at_once() =>
        Assert.Equal(IdVerdict.Free, Judge(First, silentMs: 0, waitedMs: 0, isContested: true));

    [Fact]
    public void A_holder_that_is_heard_after_the_newcomer_keeps_its_id() =>
        Assert.Equal(IdVerdict.Taken, Judge(Second, silentMs: 0, waitedMs: 1000));

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2000, 2100)]
    public void Messages_that_were_on_their_way_decide_nothing(int silentMs, int waitedMs) =>
        Assert.Equal(IdVerdict.Undecided, Judge(Second, silentMs, waitedMs));

    [Fact]
    public void A_worker_whose_host_has_crashed_gets_in_without_waiting() =>
        Assert.Equal(IdVerdict.Free, Judge(Second, silentMs: 3000, waitedMs: 0));

    [Theory]
    [InlineData(8999, IdVerdict.Taken)]
    [InlineData(9000, IdVerdict.Free)]
    public void A_refused_worker_waits_for_the_lease_of_a_silent_holder(int silentMs, IdVerdict verdict) =>
        Assert.Equal(verdict, Judge(Second, silentMs, waitedMs: 0, isContested: true));

    [Fact]
    public void A_clone_with_the_same_boot_is_another_process() =>
        Assert.Equal(IdVerdict.Taken, Judge(Clone, silentMs: 0, waitedMs: 1000));

    [Fact]
    public void A_manager_is_refused_only_for_a_holder_that_is_heard() =>
        Assert.Equal(IdVerdict.Undecided, Judge(Clone, silentMs: 100, waitedMs: 0, isContested: true));

    [Theory]
    [InlineData(NodeRole.Manager, 14_990, false)]
    [InlineData(NodeRole.Manager, 15_000, true)]
    [InlineData(NodeRole.Worker, 60_000, false)]
    public void A_second_manager_stops_when_its_patience_ends(NodeRole role, int laterMs, bool mustStop)
    {
        var refusals = new IdRefusals(Clone with { Role = role }, Duration.FromSeconds(10));

        Assert.False(refusals.OnRefused(Peer, Instant.Zero));
        Assert.Equal(mustStop, refusals.OnRefused(Peer, Instant.Zero + Duration.FromMilliseconds(laterMs)));
    }

    [Fact]
    public void A_refusal_does_not_count_once_the_peer_has_accepted_the_process()
    {
        var refusals = new IdRefusals(Clone, Duration.FromSeconds(10));
        refusals.OnRefused(Peer, Instant.Zero);
        refusals.OnAccepted(Peer);

        Assert.False(refusals.OnRefused(Peer, Instant.Zero + Duration.FromSeconds(60)));
    }

    private static IdVerdict Judge(Hello newcomer, int silentMs, int waitedMs, bool isContested = false) =>
        new IdHolder(First, Duration.FromMilliseconds(silentMs), isContested).Judge(
            newcomer, Duration.FromMilliseconds(waitedMs), Duration.FromSeconds(3), Duration.FromSeconds(9));
}
