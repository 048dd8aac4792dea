using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;

public sealed class ActiveDispatchTests
{
    private static readonly ActiveDispatch Dispatch = new(
        Instant.Zero + Duration.FromSeconds(100), Duration.FromSeconds(60),
        Timeout: Duration.FromSeconds(30));

    [Theory]
    [InlineData(100, 60_000)]
    [InlineData(130, 30_000)]
    [InlineData(160, 1)]
    [InlineData(162, 2_000)]
    [InlineData(180, 10_000)]
    [InlineData(10_000, 1)]
    public void Late_work_is_expected_to_be_as_late_again_until_its_timeout(int atSeconds, int leftMs)
    {
        var now = Instant.Zero + Duration.FromSeconds(atSeconds);

        Assert.Equal(now + Duration.FromMilliseconds(leftMs), Dispatch.ExpectEnd(now));
    }
}
