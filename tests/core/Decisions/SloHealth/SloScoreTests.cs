using CsCheck;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class SloScoreTests
{
    private static readonly SloConfig Config = SloConfig.Default;

    private static readonly LatencySlo Target = new(50, 200, 500);

    private static readonly Gen<SloRatios> Ratios = Gen.Select(
        Gen.Double[0, 20], Gen.Double[0, 20], Gen.Double[0, 20], Gen.Long[0, 1000],
        (p50, p95, p99, n) => new SloRatios(p50, p95, p99, n));

    [Fact]
    public void A_score_is_the_weighted_sum_of_the_ratios()
    {
        var observed = new LatencyObservation(50, 400, 500, 100);
        var score = SloComplianceScore.Of(SloRatios.Of(observed, Target), Config);

        Assert.Equal(1.5, score.Composite, 12);
        Assert.Equal(1.5, score.Score, 12);
        Assert.Equal(SloLevel.Critical, score.Level);
    }

    [Theory]
    [InlineData(0, 1.0)]
    [InlineData(25, 1.25)]
    [InlineData(50, 1.5)]
    [InlineData(100, 2.0)]
    [InlineData(1000, 2.0)]
    public void Few_samples_move_a_score_away_from_1_only_as_far_as_they_can_be_trusted(
        long samples, double score) =>
        Assert.Equal(score, SloComplianceScore.Of(new SloRatios(2, 2, 2, samples), Config).Score, 12);

    [Theory]
    [InlineData(0.79, SloLevel.Exceeding)]
    [InlineData(0.8, SloLevel.Meeting)]
    [InlineData(0.99, SloLevel.Meeting)]
    [InlineData(1.0, SloLevel.Warning)]
    [InlineData(1.19, SloLevel.Warning)]
    [InlineData(1.2, SloLevel.Violating)]
    [InlineData(1.49, SloLevel.Violating)]
    [InlineData(1.5, SloLevel.Critical)]
    public void A_level_begins_where_the_one_before_ends(double score, SloLevel level) =>
        Assert.Equal(level, SloComplianceScore.LevelOf(score, Config.Levels));

    [Fact]
    public void Levels_rise_with_scores() =>
        Gen.Select(Ratios, Ratios).Sample((a, b) =>
        {
            var (one, other) = (SloComplianceScore.Of(a, Config), SloComplianceScore.Of(b, Config));

            if (one.Score < other.Score) Assert.True(one.Level <= other.Level);
        });

    [Fact]
    public void A_datacenter_counts_each_request_by_its_share_of_the_latencies()
    {
        var mean = SloRatios.Mean([new(1, 1, 1, 300), new(3, 5, 9, 100), SloRatios.None]);

        Assert.Equal(new SloRatios(1.5, 2, 3, 400), mean);
        Assert.Equal(SloRatios.None, SloRatios.Mean([]));
    }

    [Fact]
    public void Latencies_without_a_sample_are_as_they_are_meant_to_be() =>
        Assert.Equal(
            SloRatios.None,
            SloRatios.Of(LatencyObservation.Of(new TDigest()), Target));

    [Theory]
    [InlineData(0, 200, 500)]
    [InlineData(50, 0, 500)]
    [InlineData(50, 200, -1)]
    public void A_target_of_zero_is_a_fault_of_ours(int p50, int p95, int p99) =>
        Assert.Throws<InvariantViolationException>(() => SloRatios.Of(
            new LatencyObservation(1, 1, 1, 100), new LatencySlo(p50, p95, p99)));

    [Fact]
    public void A_percentile_is_judged_only_where_the_job_or_the_operator_names_a_target()
    {
        Assert.Equal(new LatencySlo(null, 300, null), LatencySlo.None.With(null, 300, null));
        Assert.Equal(
            new SloRatios(1, 3, 1, 100),
            SloRatios.Of(new LatencyObservation(900, 900, 900, 100), new LatencySlo(null, 300, null)));
        Assert.True(LatencySlo.None.With(null, null, null).IsNone);
    }

    [Fact]
    public void Of_two_jobs_the_stricter_targets_count() =>
        Assert.Equal(
            new LatencySlo(20, 100, 500),
            new LatencySlo(50, 100, null).Strictest(new LatencySlo(20, null, 500)));

    [Fact]
    public void A_job_sets_the_targets_that_it_wants_and_the_operators_follow()
    {
        var target = Target;

        Assert.Equal(target, target.With(null, null, null));
        Assert.Equal(new LatencySlo(50, 300, 500), target.With(null, 300, null));
        Assert.Equal(new LatencySlo(50, 900, 900), target.With(null, 900, null));
        Assert.Equal(new LatencySlo(20, 20, 20), target.With(null, null, 20));
        Assert.Equal(new LatencySlo(700, 700, 700), target.With(700, null, null));
    }
}
