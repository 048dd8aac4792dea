using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

public sealed class ResourceConfigTests
{
    private readonly List<string> _faults = [];

    [Fact]
    public void What_is_not_given_keeps_its_default()
    {
        Assert.Equal(
            new ResourceConfig(
                true, Duration.FromSeconds(1), 0.7, 0.85, 1.0, Duration.FromSeconds(5), 10, 25),
            Read());
        Assert.Empty(_faults);
    }

    [Fact]
    public void Every_setting_has_its_name()
    {
        var config = Read(
            ("RESOURCE_GUARD_ENABLED", "false"), ("RESOURCE_GUARD_SAMPLE_INTERVAL_SECONDS", "500ms"),
            ("RESOURCE_GUARD_WARN_THRESHOLD", "0.5"), ("RESOURCE_GUARD_THROTTLE_THRESHOLD", "0.6"),
            ("RESOURCE_GUARD_KILL_THRESHOLD", "0.9"), ("RESOURCE_GUARD_GRACE_PERIOD_SECONDS", "7"),
            ("RESOURCE_GUARD_KALMAN_PROCESS_NOISE", "4"),
            ("RESOURCE_GUARD_KALMAN_MEASUREMENT_NOISE", "16"));

        Assert.Equal(
            new ResourceConfig(
                false, Duration.FromMilliseconds(500), 0.5, 0.6, 0.9, Duration.FromSeconds(7), 4, 16),
            config);
        Assert.Empty(_faults);
    }

    [Theory]
    [InlineData(1.0, 128L << 20, 168L << 20)]
    [InlineData(0.5, 128L << 20, 100L << 20)]
    [InlineData(1.0, long.MaxValue, 1L << 60)]
    public void The_kernel_holds_memory_slightly_above_the_guards_kill(double killAt, long budget, long limit)
    {
        var config = ResourceConfig.Default with { KillThreshold = killAt };
        Assert.Equal(limit, config.MemoryLimitOf(ResourceLimits.Default with { MemoryBytes = budget }));
    }

    [Fact]
    public void A_threshold_that_is_not_given_follows_a_lower_one_above_it()
    {
        var config = Read(("RESOURCE_GUARD_KILL_THRESHOLD", "0.5"));
        Assert.Equal((0.5, 0.5), (config.WarnThreshold, config.ThrottleThreshold));
    }

    [Theory]
    [InlineData("RESOURCE_GUARD_WARN_THRESHOLD", "0.9",
        "RESOURCE_GUARD_WARN_THRESHOLD: is '0.9'; use a number from 0.01 to 0.85")]
    [InlineData("RESOURCE_GUARD_KALMAN_PROCESS_NOISE", "0",
        "RESOURCE_GUARD_KALMAN_PROCESS_NOISE: is '0'; use a number from 0.001 to 1000000")]
    [InlineData("RESOURCE_GUARD_ENABLED", "yes",
        "RESOURCE_GUARD_ENABLED: is 'yes'; use true or false")]
    public void A_fault_names_setting_value_and_range(string name, string value, string fault)
    {
        Read((name, value));
        Assert.Equal([fault], _faults);
    }

    private ResourceConfig Read(params (string Name, string Value)[] given) =>
        ResourceConfig.Read(given.Select(pair => new GivenSetting(pair.Name, pair.Value)), _faults);
}
