using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class AdaptiveRoutingConfigTests
{
    private readonly List<string> _faults = [];

    [Fact]
    public void What_is_not_given_keeps_its_default()
    {
        Assert.Equal(new AdaptiveRoutingConfig(true, 0.2, 3, Duration.FromMinutes(30), 60_000), Read());
        Assert.Empty(_faults);
    }

    [Fact]
    public void Every_setting_has_its_name()
    {
        Assert.Equal(
            new AdaptiveRoutingConfig(false, 0.5, 3, Duration.FromSeconds(60), 5000),
            Read(
                ("ADAPTIVE_ROUTING_ENABLED", "false"), ("ADAPTIVE_ROUTING_EWMA_ALPHA", "0.5"),
                ("ADAPTIVE_ROUTING_MIN_SAMPLES", "3"), ("ADAPTIVE_ROUTING_MAX_STALENESS_SECONDS", "60"),
                ("ADAPTIVE_ROUTING_LATENCY_CAP_MS", "5000")));
        Assert.Empty(_faults);
    }

    [Theory]
    [InlineData("ADAPTIVE_ROUTING_EWMA_ALPHA", "2",
        "ADAPTIVE_ROUTING_EWMA_ALPHA: is '2'; use a number from 0.001 to 1")]
    [InlineData("ADAPTIVE_ROUTING_EWMA_ALPHA", "NaN",
        "ADAPTIVE_ROUTING_EWMA_ALPHA: is 'NaN'; use a number from 0.001 to 1")]
    public void A_fault_names_the_setting_as_it_was_written(string name, string value, string fault)
    {
        Read((name, value));
        Assert.Equal([fault], _faults);
    }

    [Theory]
    [InlineData("ADAPTIVE_ROUTING_ALPHA")]
    public void An_unknown_name_is_told(string name)
    {
        Read((name, "1"));
        Assert.StartsWith($"{name}: is unknown", Assert.Single(_faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(86_400, 0)]
    [InlineData(86_401, 1)]
    public void A_delay_is_remembered_for_a_day_at_most(int seconds, int faults)
    {
        Read(("ADAPTIVE_ROUTING_MAX_STALENESS_SECONDS", $"{seconds}"));

        Assert.Equal(faults, _faults.Count);
    }

    private AdaptiveRoutingConfig Read(params (string Name, string Value)[] given) =>
        AdaptiveRoutingConfig.Read(
            given.Select(pair => new GivenSetting(pair.Name, pair.Value)), _faults);
}
