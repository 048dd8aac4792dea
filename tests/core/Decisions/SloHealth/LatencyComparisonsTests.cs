using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>Who is slow: the datacenter or what it loads.</summary>
public sealed class LatencyComparisonsTests
{
    private const string Shop = "http://shop:80";
    private const string Mail = "http://mail:80";

    private readonly LatencyComparisons _slo = new(SloConfig.Default);

    [Fact]
    public void A_target_that_is_slow_for_everybody_is_nobodys_fault()
    {
        Hear("east", 0, Met(Shop, p95: 900));
        Hear("west", 1, Met(Shop, p95: 800));
        Hear("east", 5, Met(Shop, p95: 900));

        Assert.Equal(TargetStanding.Alike, StandingOf("east", 6));
        Assert.Equal(TargetStanding.Alike, StandingOf("west", 6));
    }

    [Fact]
    public void A_datacenter_is_slow_for_a_target_that_answers_another_one_faster()
    {
        Hear("west", 0, Met(Shop, p95: 150));
        var told = Hear("east", 1, Met(Shop, p95: 400));

        Assert.Equal(new TargetFinding("east", Shop, IsSlow: true), Assert.Single(told));
        Assert.Equal(TargetStanding.Slow, StandingOf("east", 2));
        Assert.Equal(TargetStanding.Met, StandingOf("west", 2));
        // Jobs on other targets are not concerned.
        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 2, Mail));
    }

    // The target of p95 is 200 ms, and it may be exceeded twice.
    [Theory]
    [InlineData(399, 10, TargetStanding.Met)]
    [InlineData(400, 10, TargetStanding.Slow)]
    [InlineData(599, 300, TargetStanding.Alike)]
    [InlineData(600, 300, TargetStanding.Slow)]
    public void What_counts_is_the_ratio_to_the_target_or_to_the_best_of_the_others_if_that_is_more(
        float own, float best, TargetStanding standing)
    {
        Hear("south", 0, Met(Shop, p95: best + 500));
        Hear("west", 0, Met(Shop, p95: best));
        Hear("east", 0, Met(Shop, p95: own));

        Assert.Equal(standing, StandingOf("east", 1));
    }

    [Fact]
    public void Both_sides_need_enough_latencies()
    {
        Hear("west", 0, Met(Shop, p95: 10, samples: 99));
        Hear("east", 0, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));

        Hear("west", 1, Met(Shop, p95: 10));
        Hear("south", 1, Met(Shop, p95: 900, samples: 99));
        Assert.Equal(TargetStanding.Unknown, StandingOf("south", 2));
        Hear("east", 2, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Slow, StandingOf("east", 2));
    }

    [Fact]
    public void Datacenters_are_compared_by_the_same_request_only()
    {
        Hear("west", 0, Met(Shop, p95: 10, path: "/list"));
        Hear("east", 0, Met(Shop, p95: 900, path: "/search"));

        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));
    }

    [Fact]
    public void What_others_met_before_a_target_became_slow_is_no_comparison()
    {
        Hear("west", 0, Met(Shop, p95: 10, from: 300, until: 120));
        Hear("east", 0, Met(Shop, p95: 900, from: 120));

        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));
    }

    [Fact]
    public void Without_a_comparison_one_job_goes_elsewhere_in_half_an_hour()
    {
        Hear("east", 0, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));

        _slo.Step(new SloInput.SentElsewhere("east", [Shop], HasSlo: false), At(1), new());
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));

        _slo.Step(new SloInput.SentElsewhere("east", [Shop], HasSlo: true), At(1), new());
        for (var second = 2; second < 1801; second += 5)
        {
            Hear("east", second, Met(Shop, p95: 900));
            Assert.Equal(TargetStanding.Unknown, StandingOf("east", second));
        }

        Hear("east", 1801, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1801));
    }

    [Fact]
    public void A_result_holds_for_half_an_hour_though_no_latencies_come()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        Hear("west", 50, Met(Shop, p95: 10, until: 10));
        Hear("east", 50, Met(Shop, p95: 900, from: 10));

        Assert.Equal(TargetStanding.Slow, StandingOf("east", 1799));
        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 1800));
        Assert.Equal(new TargetFinding("east", Shop, IsSlow: false), Assert.Single(Hear("east", 1800)));
    }

    [Fact]
    public void A_newer_comparison_takes_the_place_of_an_older_one()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        var told = Hear("east", 5, Met(Shop, p95: 20));
        Assert.Equal(new TargetFinding("east", Shop, IsSlow: false), Assert.Single(told));

        Assert.Equal(TargetStanding.Met, StandingOf("east", 6));
    }

    // Jobs want a p95 of 200 ms first, and of 5 s later.
    [Theory]
    [InlineData(400, 1799, TargetStanding.Slow)]
    [InlineData(399, 1799, TargetStanding.Met)]
    [InlineData(400, 1800, TargetStanding.Met)]
    public void A_job_with_a_looser_target_takes_back_no_finding_for_half_an_hour(
        float later, int second, TargetStanding standing)
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));

        Hear("west", second, Met(Shop, p95: 10));
        Hear("east", second, Met(Shop, later) with { Target = new LatencySlo(null, 5000, null) });

        Assert.Equal(standing, StandingOf("east", second));
    }

    [Fact]
    public void A_datacenter_is_slow_for_all_jobs_if_at_least_two_targets_say_so_and_none_otherwise()
    {
        Hear("west", 0, Met(Shop, p95: 10), Met(Mail, p95: 10), Met("http://news:80", p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 1, "http://other:80"));
        Hear("east", 1, Met(Shop, p95: 900), Met(Mail, p95: 900));
        Assert.Equal(TargetStanding.Slow, StandingOf("east", 2, "http://other:80"));
        Hear("east", 2, Met("http://news:80", p95: 10));
        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 3, "http://other:80"));
    }

    [Fact]
    public void What_is_known_of_a_datacenter_is_told_with_its_age_while_it_counts()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 1, Met(Shop, p95: 900));

        var view = _slo.ViewOf("east", At(4))!;
        Assert.Equal((Duration.FromSeconds(3), Duration.FromSeconds(27)), (view.Summary.Age, view.Left));
        Assert.Equal([Shop], view.SlowTargets);
        Assert.NotNull(_slo.ViewOf("east", At(31)));
        Assert.Null(_slo.ViewOf("east", At(32)));
        Assert.Null(_slo.ViewOf("nowhere", At(4)));
    }

    [Fact]
    public void Of_too_many_targets_the_one_judged_longest_ago_makes_room()
    {
        for (var i = 0; i <= LatencyComparisons.TargetsMax; i++)
            Hear("east", i, Met($"http://t{i}:80", p95: 10));
        _slo.CheckInvariants();

        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 1001, "http://t0:80"));
        Assert.Equal(TargetStanding.Met, StandingOf("east", 1001, "http://t1:80"));
    }

    [Theory]
    [InlineData(900, 20, SloRule.P95Degraded)]
    [InlineData(20, 20, SloRule.None)]
    [InlineData(900, 900, SloRule.None)]
    public void Only_a_datacenter_that_is_slow_for_all_targets_loses_health(
        float mail, float elsewhere, SloRule broken)
    {
        foreach (var at in (int[])[0, 180])
        {
            Hear("west", at, Met(Mail, elsewhere), Met(Shop, elsewhere));
            Hear("east", at, Met(Mail, mail), Met(Shop, p95: 900));
        }

        Assert.Equal(broken, _slo.HealthOf("east", At(180)).Broken);
    }

    private TargetStanding StandingOf(string datacenter, int at, string target = Shop) =>
        _slo.StandingOf(datacenter, [target], At(at));

    private IReadOnlyList<TargetFinding> Hear(string datacenter, int at, params RequestLatency[] requests)
    {
        var summary = new SloSummary(1, 1, 1, 100, 1, Duration.Zero);
        var told = new Outbox<TargetFinding>();
        _slo.Step(new SloInput.Reported(datacenter, new DatacenterSlo(summary, requests)), At(at), told);
        _slo.CheckInvariants();
        return told.Effects;
    }

    private static RequestLatency Met(
        string target, float p95, int samples = 100, string path = "/", int from = 60, int until = 0) =>
        new(
            $"GET {target}{path}", new LatencySlo(null, 200, null), 1, p95, p95, samples,
            Duration.FromSeconds(from), Duration.FromSeconds(until));

    private static Instant At(int seconds) => Instant.Zero + Duration.FromSeconds(seconds);
}
