using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

public sealed class BaselineChangeTests
{
    private static readonly BaselineNoise Calm = NoiseOf(_ => new(100, 0, 50));

    [Theory]
    [InlineData(111, ChangeVerdict.Worse)]
    [InlineData(109, ChangeVerdict.Tolerated)]
    [InlineData(100.5, ChangeVerdict.WithinNoise)]
    [InlineData(80, ChangeVerdict.Better)]
    public void Worse_needs_more_than_the_tolerance_and_more_than_noise(double ms, ChangeVerdict verdict) =>
        Assert.Equal(verdict, Change(Calm).OfLatency(0.5, Sample(_ => 100), Sample(_ => ms)));

    [Fact]
    public void A_difference_below_a_millisecond_is_noise() =>
        Assert.Equal(
            ChangeVerdict.WithinNoise, Change(Calm).OfLatency(0.5, Sample(_ => 0.2), Sample(_ => 0.6)));

    [Theory]
    [InlineData(4, ChangeVerdict.WithinNoise)]
    [InlineData(15, ChangeVerdict.Worse)]
    public void A_stall_is_noise_and_an_outage_is_not(int slowPercent, ChangeVerdict verdict) => Assert.Equal(
        verdict,
        Change(Calm)
            .OfLatency(0.99, Sample(_ => 50), Sample(percent => percent > 100 - slowPercent ? 900 : 50)));

    [Fact]
    public void Ups_and_downs_of_the_baseline_are_noise_and_a_ramp_is_not()
    {
        var restless = NoiseOf(i => new(100, 0, 50 + (i % 2 * 30)));
        var rising = NoiseOf(i => new(100, 0, 50 + (i * 30)));

        Assert.Equal(
            ChangeVerdict.WithinNoise, Change(restless).OfLatency(0.5, Sample(_ => 65), Sample(_ => 80)));
        Assert.Equal(ChangeVerdict.Worse, Change(rising).OfLatency(0.5, Sample(_ => 65), Sample(_ => 80)));
    }

    [Theory]
    [InlineData(2, ChangeVerdict.WithinNoise)]
    [InlineData(20, ChangeVerdict.Worse)]
    [InlineData(580, ChangeVerdict.Worse)]
    public void More_than_a_few_errors_after_a_run_without_any_are_worse(int errors, ChangeVerdict verdict) =>
        Assert.Equal(verdict, Change(Calm).OfErrors(Sample(_ => 1), Sample(_ => 1) with { Errors = errors }));

    [Theory]
    [InlineData(1000, 100, ChangeVerdict.Better)]
    [InlineData(1000, 480, ChangeVerdict.WithinNoise)]
    [InlineData(0, 0, ChangeVerdict.Unknown)]
    public void Clearly_fewer_errors_are_better(long requests, long errors, ChangeVerdict verdict) =>
        Assert.Equal(verdict, Change(Calm).OfErrors(new(1000, 500, 0, []), new(requests, errors, 0, [])));

    [Fact]
    public void Errors_of_one_interval_count_as_one_burst_and_even_ones_count_singly()
    {
        // Pearson's sum is (36 * 36 + 9 * 4 * 4) / (100 * 0.04 * 0.96), with 9 degrees of freedom.
        Assert.Equal(375 / 9.0, NoiseOf(i => new(100, i == 3 ? 40 : 0, 50)).ErrorsInBurst, precision: 6);
        Assert.Equal(1, NoiseOf(_ => new(100, 4, 50)).ErrorsInBurst);
    }

    [Theory]
    [InlineData(46, ChangeVerdict.Tolerated)]
    [InlineData(40, ChangeVerdict.Worse)]
    public void Stalls_may_explain_the_slowest_twentieth_of_a_short_run(int fast, ChangeVerdict verdict) =>
        Assert.Equal(
            verdict,
            Change(Calm).OfLatency(
                0.5, Sample(_ => 100), Sample(percent => percent <= fast + 2 ? 105 : 200)));

    [Fact]
    public void Two_bursts_of_errors_are_no_worse_than_one()
    {
        var noise = NoiseOf(i => new(100, i == 3 ? 40 : 0, 50));
        var before = Sample(_ => 1) with { Errors = 40 };

        Assert.Equal(ChangeVerdict.WithinNoise, Change(noise).OfErrors(before, before with { Errors = 80 }));
    }

    [Theory]
    [InlineData(95, ChangeVerdict.WithinNoise)]
    [InlineData(80, ChangeVerdict.Worse)]
    [InlineData(130, ChangeVerdict.Better)]
    public void Fewer_requests_a_second_are_worse(double now, ChangeVerdict verdict) =>
        Assert.Equal(verdict, Change(Calm).OfThroughput(100, now));

    [Fact]
    public void A_run_fails_if_a_metric_is_worse_or_none_is_known()
    {
        var unknown = Change(Calm).OfLatency(0.5, Sample(_ => 1), Sample(_ => 500) with { Timed = 2 });

        Assert.True(BaselineChange.Fails(BaselineChange.Worst([unknown, unknown])));
        Assert.True(BaselineChange.Fails(BaselineChange.Worst([ChangeVerdict.Better, ChangeVerdict.Worse])));
        Assert.False(BaselineChange.Fails(BaselineChange.Worst([unknown, ChangeVerdict.Tolerated])));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void A_run_in_which_nothing_or_everything_fails_has_no_bursts(int errors) =>
        Assert.Equal(1, NoiseOf(_ => new(100, errors, 50)).ErrorsInBurst);

    private static BaselineChange Change(BaselineNoise noise) => new(noise, 0.1, seconds: 10, comparisons: 5);

    private static BaselineNoise NoiseOf(Func<int, RunInterval> interval) =>
        BaselineNoise.Of([.. Enumerable.Range(0, 10).Select(interval)], seconds: 1);

    private static RunSample Sample(Func<int, double> msAtPercent) =>
        new(1000, 0, 1000, [.. Enumerable.Range(0, 101).Select(i => (i / 100.0, msAtPercent(i)))]);
}
