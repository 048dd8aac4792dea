using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

public sealed class ArchiveConfigTests
{
    private readonly List<string> _faults = [];

    [Fact]
    public void A_retention_without_a_unit_is_refused()
    {
        Assert.Equal(Duration.Zero, Read("30"));
        Assert.Equal(
            "ENDED_JOBS_RETENTION: is '30'; use a number with a unit, such as 30d or 12h",
            Assert.Single(_faults));
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("30s", 30)]
    [InlineData("1d", 86_400)]
    public void A_retention_is_zero_or_has_a_unit(string text, int seconds)
    {
        Assert.Equal(Duration.FromSeconds(seconds), Read(text));
        Assert.Empty(_faults);
    }

    private Duration Read(string text) =>
        ArchiveConfig.Read([new GivenSetting("ENDED_JOBS_RETENTION", text)], _faults).Retention;
}
