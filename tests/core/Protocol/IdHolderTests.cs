using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Protocol;

public sealed class IdHolderTests
{
    private static readonly BootId First = new(1);
    private static readonly BootId Second = new(2);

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

    private static IdVerdict Judge(BootId newcomer, int silentMs, int waitedMs, bool isContested = false) =>
        new IdHolder(First, Duration.FromMilliseconds(silentMs), isContested).Judge(
            newcomer, Duration.FromMilliseconds(waitedMs), Duration.FromSeconds(3), Duration.FromSeconds(9));
}
