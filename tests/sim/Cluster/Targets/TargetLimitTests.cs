using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Tests.Sim.Cluster.Targets;

/// <summary>The search for a limit against simulated targets of known capacity.</summary>
public sealed class TargetLimitTests
{
    private const int Seeds = 200;
    private const int StepSeconds = 10;

    private static readonly LimitConfig Config = new(400, 20_000, Duration.FromSeconds(5));

    private static readonly Threshold[] Thresholds =
    [
        new(ThresholdMetric.P95Ms, ThresholdOperator.Below, 200_000_000, "p95Ms < 200"),
        new(ThresholdMetric.ErrorRate, ThresholdOperator.Below, 10_000, "errorRate < 0.01"),
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public void A_steady_target_is_measured_within_five_percent_in_ten_steps(int saturatedTimes) =>
        Assert.All(Searches(saturatedTimes, noisePercent: 0, downSeconds: 0), search =>
        {
            Assert.InRange(search.Share, 0.95, 1.011);
            Assert.InRange(search.Steps, 2, 10);
        });

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public void A_target_whose_capacity_varies_by_two_percent_is_mostly_measured_as_well(int saturatedTimes)
    {
        var searches = Searches(saturatedTimes, noisePercent: 2, downSeconds: 0);

        Assert.All(searches, search => Assert.InRange(search.Share, 0.93, 1.04));
        Assert.InRange(searches.Count(search => search.Share >= 0.95), Seeds * 0.95, Seeds);
        // Near the limit a confirmation can fail, which costs further steps.
        Assert.InRange(searches.Count(search => search.Steps <= 10), Seeds * 0.75, Seeds);
        Assert.InRange(searches.Max(search => search.Steps), 10, 18);
    }

    [Fact]
    public void A_target_that_is_down_for_a_minute_after_an_overload_is_measured_as_well() =>
        Assert.All(Searches(saturatedTimes: 1, noisePercent: 0, downSeconds: 60), search =>
        {
            Assert.InRange(search.Share, 0.95, 1.011);
            Assert.InRange(search.Steps, 2, 10);
        });

    private static List<(double Share, int Steps)> Searches(
        int saturatedTimes, int noisePercent, int downSeconds) =>
    [
        .. Enumerable.Range(0, Seeds).Select(seed => new Rng((ulong)seed)).Select(rng => Search(
            PlannedTarget.Standard with
            {
                RequestsPerSecondMax = 600 * rng.Between(10, 55) * rng.Between(10, 55) / 100,
                SaturatedTimes = saturatedTimes,
            },
            () => rng.Between(1000 - (noisePercent * 10), 1000 + (noisePercent * 10)),
            Duration.FromSeconds(downSeconds))),
    ];

    /// <returns>What was found as a share of the capacity, and the number of steps.</returns>
    private static (double Share, int Steps) Search(PlannedTarget plan, Func<long> perMille, Duration down)
    {
        var (search, outbox) = (new LimitSearch(Config, Instant.Zero), new Outbox<LimitEffect>());
        while (search.NextDeadline is var now && now != Instant.Never)
        {
            search.Step(new LimitInput.Tick(), now, outbox);
            var job = (LimitEffect.RunJob)outbox[^1];
            var capacity = plan.RequestsPerSecondMax * perMille() / 1000;
            var verdict = Run(plan with { RequestsPerSecondMax = capacity }, job.Level, now);
            var end = now + Duration.FromSeconds(StepSeconds);
            var outage = new TargetSpell(end - Instant.Zero, end + down - Instant.Zero, 1, 1000, 0);
            if (job.Level > capacity * 102 / 100) plan = plan with { Spells = [outage] };
            search.Step(new LimitInput.JobEnded(job.Number, verdict), end, outbox);
        }

        var finish = (LimitEffect.Finish)outbox[^1];
        Assert.Equal(LimitOutcome.TargetLimit, finish.Outcome);
        var steps = outbox.Effects.OfType<LimitEffect.RunJob>()
            .Where(job => job.Purpose != StepPurpose.Recovery);
        return ((double)finish.Held!.Value / CapacityOf(plan), steps.Count());
    }

    // A target that gets slower crosses the threshold on latency before it is full. Unloaded, p95 is 6.6 ms.
    private static long CapacityOf(PlannedTarget plan)
    {
        var rate = plan.RequestsPerSecondMax;
        while (SystemUnderTest.TimesAt(rate, plan) * 6.6 >= 200) rate--;
        return rate;
    }

    private static LoadVerdict Run(PlannedTarget plan, long rate, Instant now)
    {
        var (target, requests) = (new SystemUnderTest(plan), rate * StepSeconds);
        target.ChangeLoad(rate);
        var answers = target.Serve(default, "dc-a", requests, Duration.FromSeconds(10), now);
        var errors = requests - answers.Succeeded.Sum(answer => answer.Count);
        var numbers = new ThresholdNumbers(
            new AttemptStats(requests, errors, 0, 0, LatencyHistogram.From(answers.Succeeded), []));
        List<ThresholdVerdict> verdicts = [.. Thresholds.Select(one => ThresholdVerdict.Of(one, numbers))];
        var conclusion =
            verdicts.Exists(one => one.IsCrossed) ? JobConclusion.ThresholdCrossed : JobConclusion.Passed;
        return new TrialResult(conclusion, requests, 0, [.. verdicts.Where(one => one.IsCrossed)]).Verdict;
    }
}
