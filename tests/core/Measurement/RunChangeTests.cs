using Hyperscale.Det.Measurement;

namespace Hyperscale.Det.Tests.Core.Measurement;

public sealed class RunChangeTests
{
    [Theory]
    [InlineData(111, 1, false, ChangeVerdict.Worse)]
    [InlineData(110, 1, false, ChangeVerdict.Tolerated)]
    [InlineData(130, 60, false, ChangeVerdict.WithinNoise)]
    [InlineData(80, 1, false, ChangeVerdict.Better)]
    [InlineData(80, 1, true, ChangeVerdict.Worse)]
    [InlineData(130, 1, true, ChangeVerdict.Better)]
    public void Worse_needs_more_than_the_tolerance_and_more_than_noise(
        int value, int noise, bool isMoreBetter, ChangeVerdict verdict) =>
        Assert.Equal(verdict, RunChange.Of(Run(100, noise), Run(value, noise), isMoreBetter, 0.1m));

    [Fact]
    public void Steady_errors_after_a_run_without_any_are_worse() =>
        Assert.Equal(ChangeVerdict.Worse, RunChange.Of(Run(0, 0), Run(2, 1), false, 10));

    [Fact]
    public void One_peak_does_not_make_a_run_with_better_intervals_worse() => Assert.Equal(
        ChangeVerdict.WithinNoise, RunChange.Of(Run(100, 1), Run(50, 1) with { Whole = 300 }, false, 0.1m));

    [Fact]
    public void A_run_fails_if_a_metric_is_worse_or_none_is_known()
    {
        var unknown = RunChange.Of(Run(100, 1), new RunMetric(500, [500, 500]), false, 0.1m);

        Assert.True(RunChange.Fails(RunChange.Worst([unknown])));
        Assert.True(RunChange.Fails(RunChange.Worst([ChangeVerdict.Worse, ChangeVerdict.Better])));
        Assert.False(RunChange.Fails(RunChange.Worst([unknown, ChangeVerdict.Tolerated])));
    }

    private static RunMetric Run(int value, int noise) =>
        new(value, [.. Enumerable.Range(0, 10).Select(i => (double)value + (i % 2 == 0 ? noise : -noise))]);
}
