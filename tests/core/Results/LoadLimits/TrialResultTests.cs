using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results.LoadLimits;

public sealed class TrialResultTests
{
    private static readonly TrialResult Passed = new(JobConclusion.Passed, 1000, 0, []);

    [Theory]
    [InlineData(10, LoadVerdict.Held)]
    [InlineData(11, LoadVerdict.GeneratorLimit)]
    public void A_load_that_was_not_sent_has_not_held(long dropped, LoadVerdict verdict) =>
        Assert.Equal(verdict, (Passed with { Dropped = dropped }).Verdict);

    [Fact]
    public void A_load_holds_only_if_the_whole_scenario_ran_with_it()
    {
        var inconclusive = Passed with { Conclusion = JobConclusion.Inconclusive };

        Assert.Equal(LoadVerdict.Undecided, inconclusive.Verdict);
        Assert.Equal(LoadVerdict.Undecided, (Passed with { IsCutShort = true }).Verdict);
        Assert.Equal(LoadVerdict.Crossed, (inconclusive with { HasFailedRuns = true }).Verdict);
    }

    [Fact]
    public void Drops_beside_slow_answers_are_a_limit_of_the_target() => Assert.Equal(
        LoadVerdict.Crossed, (Crossed(ThresholdMetric.P95Ms, 900) with { Dropped = 500 }).Verdict);

    [Fact]
    public void Drops_beside_failed_runs_are_a_limit_of_the_target() =>
        Assert.Equal(LoadVerdict.Crossed, (Passed with { HasFailedRuns = true, Dropped = 500 }).Verdict);

    [Theory]
    [InlineData(ThresholdMetric.Dropped)]
    [InlineData(ThresholdMetric.DropRate)]
    public void A_crossed_threshold_on_drops_is_a_limit_of_the_generators(ThresholdMetric metric) =>
        Assert.Equal(GeneratorTrouble.Dropped, (Crossed(metric, 101) with { Dropped = 1 }).Trouble);

    [Fact]
    public void A_target_that_got_no_request_has_crossed_nothing() => Assert.Equal(
        GeneratorTrouble.Dropped,
        new TrialResult(JobConclusion.ThresholdCrossed, 0, 100, [ThresholdVerdict.NoSuccess]).Trouble);

    [Theory]
    [InlineData(ThresholdMetric.P95Ms, 115, LoadVerdict.GeneratorLimit)]
    [InlineData(ThresholdMetric.P95Ms, 120, LoadVerdict.GeneratorLimit)]
    [InlineData(ThresholdMetric.P95Ms, 125, LoadVerdict.Crossed)]
    [InlineData(ThresholdMetric.P50Ms, 115, LoadVerdict.Crossed)]
    [InlineData(ThresholdMetric.ErrorRate, 101, LoadVerdict.Crossed)]
    public void Lag_is_the_limit_if_the_threshold_would_hold_without_it(
        ThresholdMetric metric, long measured, LoadVerdict verdict) =>
        Assert.Equal(verdict, (Crossed(metric, measured) with { Lag = Lag(2, 20) }).Verdict);

    [Theory]
    [InlineData(50, LoadVerdict.GeneratorLimit)]
    [InlineData(500, LoadVerdict.Held)]
    public void Generators_that_are_mostly_late_have_not_made_the_load(long p50, LoadVerdict verdict) =>
        Assert.Equal(
            verdict,
            (Passed with { Lag = Lag(20, 30), LatencyP50 = Duration.FromMilliseconds(p50) }).Verdict);

    [Fact]
    public void A_kill_by_a_guard_is_a_limit_of_the_generators_and_other_failures_are_none()
    {
        var failed = Passed with { Conclusion = JobConclusion.Failed, Dropped = 500 };

        Assert.Equal(GeneratorTrouble.Killed, (failed with { IsKilled = true }).Trouble);
        Assert.Equal(LoadVerdict.Failed, failed.Verdict);
    }

    [Fact]
    public void A_load_has_not_held_without_all_its_datacenters_or_rows()
    {
        Assert.Equal(LoadVerdict.Failed, (Passed with { IsPartial = true }).Verdict);
        Assert.Equal(GeneratorTrouble.OutOfRows, (Passed with { IsOutOfRows = true }).Trouble);
    }

    [Fact]
    public void Failed_setups_are_errors_of_the_target()
    {
        var some = Passed with { SetupErrors = 15 };
        var failed = some with { Conclusion = JobConclusion.Failed };

        Assert.Equal(LoadVerdict.Crossed, some.Verdict);
        Assert.Equal(LoadVerdict.Crossed, (some with { Dropped = 500 }).Verdict);
        Assert.Equal(LoadVerdict.Crossed, (failed with { Requests = 0 }).Verdict);
        Assert.Equal(LoadVerdict.Failed, failed.Verdict);
    }

    [Fact]
    public void A_threshold_that_measured_nothing_is_no_limit_of_the_target()
    {
        var slow = Crossed(ThresholdMetric.P95Ms, 900);
        var empty = slow with { Crossed = [slow.Crossed[0] with { MeasuredMillionths = null }] };

        Assert.Equal(LoadVerdict.Undecided, empty.Verdict);
        Assert.Equal(GeneratorTrouble.OutOfRows, (empty with { IsOutOfRows = true }).Trouble);
        Assert.Equal(
            LoadVerdict.Crossed, (slow with { Crossed = [.. empty.Crossed, .. slow.Crossed] }).Verdict);
    }

    [Fact]
    public void Exactly_one_dropped_request_in_a_hundred_still_holds() =>
        Assert.Equal(LoadVerdict.Held, (Passed with { Requests = 990, Dropped = 10 }).Verdict);

    [Fact]
    public void A_threshold_on_drops_without_any_is_no_trouble_of_the_generators() =>
        Assert.Null(Crossed(ThresholdMetric.Dropped, 0).Trouble);

    private static GeneratorLag Lag(long p50, long p95) => new(
        Duration.FromMilliseconds(p50), Duration.FromMilliseconds(p95), Duration.FromSeconds(1),
        Duration.FromSeconds(1));

    private static TrialResult Crossed(ThresholdMetric metric, long measured) => new(
        JobConclusion.ThresholdCrossed, 1000, 0,
        [new(new Threshold(metric, ThresholdOperator.Below, 100_000_000, ""), measured * 1_000_000, true)]);
}
