using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;

namespace Hyperscale.Det.Tests.Core.Load;

public sealed class ArrivalTimesTests
{
    private const long Millisecond = 1_000_000;

    [Fact]
    public void Requests_are_due_evenly_from_the_start_on()
    {
        var times = new ArrivalTimes(RateMillis: 2500, Start: new Instant(1000 * Millisecond));
        Assert.Equal(
            [1000, 1400, 1800], new long[] { 0, 1, 2 }.Select(i => times.DueAt(i).Nanoseconds / Millisecond));
        Assert.Equal(
            [0, 1, 1, 2, 6],
            new long[] { 999, 1000, 1399, 1400, 3000 }
                .Select(at => times.CountAt(new Instant(at * Millisecond))));
    }

    [Fact]
    public void Loops_share_all_without_a_gap()
    {
        for (var all = 0; all < 20; all++)
        {
            var shares = Enumerable.Range(0, 3).Select(index => new LoopShare(index, 3)).ToList();
            var numbers = shares.SelectMany(share =>
                Enumerable.Range(0, (int)share.Of(all)).Select(own => (int)share.NumberOf(own)));
            Assert.Equal(Enumerable.Range(0, all), numbers.Order());
        }
    }
}
