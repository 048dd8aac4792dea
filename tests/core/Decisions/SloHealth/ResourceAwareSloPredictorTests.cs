using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class ResourceAwareSloPredictorTests
{
    [Theory]
    [InlineData(0, 0, 0, 1)]
    [InlineData(1, 0, 0, 1.28)]
    [InlineData(0, 0, 1, 1.16)]
    [InlineData(0.5, 0.5, 0, 1.07)]
    public void Pressure_counts_as_far_as_it_is_certain(
        double cpu, double deviation, double memory, double score) => Assert.Equal(
        score,
        ResourceAwareSloPredictor.Predict(SloConfig.Default, default, new(cpu, deviation), new(memory, 0))!
            .Value,
        precision: 9);

    [Fact]
    public void A_datacenter_that_is_slow_for_all_targets_is_predicted_to_stay_so() => Assert.Equal(
        1.3, ResourceAwareSloPredictor.Predict(SloConfig.Default, new(0, 2, 0), default, default)!.Value, 9);

    [Fact]
    public void The_setting_turns_it_off()
    {
        var off = SloConfig.Default with { Prediction = PredictionConfig.Default with { IsEnabled = false } };

        Assert.Null(ResourceAwareSloPredictor.Predict(off, default, new(1, 0), new(1, 0)));
    }
}
