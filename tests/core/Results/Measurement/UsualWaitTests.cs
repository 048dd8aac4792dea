using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

public sealed class UsualWaitTests
{
    [Theory]
    [InlineData(new[] { 400, 900, 800, 1400, 1300, 1900 }, 400)]
    [InlineData(new[] { 400, 1400, 300, 1400, 300, 1400 }, 1400)]
    public void Rare_work_learns_from_waits_that_vary_but_not_from_a_queue_that_grows_unevenly(
        int[] milliseconds, int usual)
    {
        var wait = new UsualWait(Duration.FromSeconds(10));

        foreach (var (index, waited) in milliseconds.Index())
            wait.Record(Duration.FromMilliseconds(waited), Duration.FromSeconds(2 + index));

        Assert.InRange(wait.Length!.Value.Milliseconds, usual, usual * 113 / 100);
    }
}
