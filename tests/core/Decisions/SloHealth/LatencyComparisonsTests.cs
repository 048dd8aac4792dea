using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>Who is slow: the datacenter or what it loads.</summary>
public sealed class LatencyComparisonsTests
{
    private const string Shop = "http://shop:80";
    private const string Mail = "http://mail:80";

    private static readonly SloSummary Summary = new(1, 1, 1, 100, 1, Duration.Zero);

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

    [Fact]
    public void A_measurement_that_is_mostly_from_before_the_trouble_blames_nobody()
    {
        Hear("east", 0, Met(Shop, p95: 10));
        Hear("east", 10, Met(Shop, p95: 900));

        // The target may be slow for all, and only a few of these latencies would show it.
        Hear("west", 29, Met(Shop, p95: 10));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 29));

        Hear("west", 30, Met(Shop, p95: 10));
        Assert.Equal(TargetStanding.Slow, StandingOf("east", 30));
    }

    [Fact]
    public void A_slow_target_that_gets_slower_blames_nobody_by_an_older_measurement()
    {
        Hear("east", 0, Met(Shop, p95: 500));
        Hear("west", 0, Met(Shop, p95: 500));

        Hear("east", 100, Met(Shop, p95: 2000));

        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 100));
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

        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1, path: "/search"));
    }

    [Fact]
    public void What_others_met_before_a_target_became_slow_is_no_comparison()
    {
        Hear("west", 0, Met(Shop, p95: 10, from: 300, until: 120));
        Hear("east", 0, Met(Shop, p95: 900, from: 120));

        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1));
    }

    [Theory]
    [InlineData(10, TargetStanding.Slow, TargetStanding.Met)]
    [InlineData(800, TargetStanding.Alike, TargetStanding.Alike)]
    public void A_job_that_runs_elsewhere_minutes_later_makes_the_comparison(
        float later, TargetStanding east, TargetStanding west)
    {
        Hear("east", 0, Met(Shop, p95: 900));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1000));

        Hear("west", 1000, Met(Shop, later));

        Assert.Equal((east, west), (StandingOf("east", 1001), StandingOf("west", 1001)));
    }

    [Fact]
    public void Only_jobs_that_send_a_request_go_elsewhere_to_compare_it()
    {
        Hear("east", 0, Met(Shop, p95: 900, path: "/export"));

        Assert.Equal(TargetStanding.Unknown, StandingOf("east", 1));
        Assert.Equal(TargetStanding.Uncompared, StandingOf("east", 1, path: "/export"));
    }

    [Fact]
    public void A_target_that_recovers_for_all_blames_no_datacenter_that_shows_it_later()
    {
        Hear("west", 120, Met(Shop, p95: 900, from: 120));
        Hear("east", 120, Met(Shop, p95: 900, from: 120));

        Assert.Empty(Hear("west", 180, Met(Shop, p95: 10, from: 50)));
        Assert.Empty(Hear("east", 180, Met(Shop, p95: 900, from: 110)));
        Assert.Equal(TargetStanding.Alike, StandingOf("east", 181));
    }

    [Fact]
    public void Two_slow_datacenters_do_not_excuse_each_other_before_a_third_that_was_fast_meanwhile()
    {
        Hear("east", 60, Met(Shop, p95: 900));
        Hear("south", 60, Met(Shop, p95: 900));

        Assert.Equal(2, Hear("west", 61, Met(Shop, p95: 10)).Count);
    }

    [Theory]
    [InlineData(9, 0, TargetStanding.Met)]
    [InlineData(10, 0, TargetStanding.Slow)]
    [InlineData(24, 5, TargetStanding.Alike)]
    [InlineData(26, 5, TargetStanding.Slow)]
    [InlineData(100, 0, TargetStanding.Slow)]
    [InlineData(100, 100, TargetStanding.Alike)]
    public void Failures_count_like_slowness_by_comparison(int own, int other, TargetStanding standing)
    {
        Hear("west", 0, Met(Shop, p95: 10) with { Failed = other });
        Hear("east", 0, Met(Shop, p95: 10) with { Failed = own });

        Assert.Equal(standing, StandingOf("east", 1));
        Assert.All(_slo.ListSlowTargets("east", null, At(1)), slow => Assert.True(slow.IsFailing));
    }

    [Fact]
    public void A_datacenter_whose_requests_all_fail_does_not_look_fast()
    {
        Hear("west", 0, Met(Shop, p95: 0) with { Failed = 100 });
        Hear("east", 0, Met(Shop, p95: 900));

        Assert.Equal(TargetStanding.Alike, StandingOf("east", 1));
    }

    [Fact]
    public void A_script_is_steered_by_a_host_that_its_job_does_not_name()
    {
        Hear("west", 0, Met(Mail, p95: 10) with { Script = "script a.js" });
        Hear("east", 0, Met(Mail, p95: 900) with { Script = "script a.js" });

        Assert.Equal(TargetStanding.Slow, _slo.StandingOf("east", [Shop, "script a.js"], At(1)));
        Assert.Equal(TargetStanding.Unknown, _slo.StandingOf("east", [Shop, "script b.js"], At(1)));
    }

    [Fact]
    public void A_gate_that_starts_gets_a_finding_with_its_age_and_no_longer_life()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        var started = new LatencyComparisons(SloConfig.Default);

        started.Step(new SloInput.FindingsHeard(_slo.Share(At(600))), At(5), new());

        Assert.Equal(
            [new SlowTarget(Shop, IsFailing: false, Duration.FromSeconds(1799))],
            started.ListSlowTargets("east", null, At(1204)));
        Assert.Empty(started.ListSlowTargets("east", null, At(1205)));
    }

    [Fact]
    public void A_gate_that_hears_the_datacenter_first_still_takes_the_comparison()
    {
        var other = new LatencyComparisons(SloConfig.Default);
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        other.Step(new SloInput.Reported("east", new(Summary, [Met(Shop, p95: 900)])), At(600), new());

        other.Step(new SloInput.FindingsHeard(_slo.Share(At(600))), At(600), new());

        Assert.Equal(TargetStanding.Slow, other.StandingOf("east", [Shop], At(601)));
    }

    [Fact]
    public void An_old_finding_of_another_gate_does_not_take_back_a_recovery()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        var old = _slo.Share(At(100));
        Hear("east", 90, Met(Shop, p95: 10));

        _slo.Step(new SloInput.FindingsHeard(old), At(100), new());

        Assert.Equal(TargetStanding.Met, StandingOf("east", 101));
    }

    [Fact]
    public void A_result_holds_for_half_an_hour_though_no_latencies_come()
    {
        Hear("west", 0, Met(Shop, p95: 10));
        Hear("east", 0, Met(Shop, p95: 900));
        Hear("west", 50, Met(Shop, p95: 10, from: 110, until: 50));
        Hear("east", 50, Met(Shop, p95: 900, from: 110, until: 50));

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
        Assert.Equal([new SlowTarget(Shop, IsFailing: false, Duration.FromSeconds(3))], view.SlowTargets);
        Assert.NotNull(_slo.ViewOf("east", At(31)));
        Assert.Null(_slo.ViewOf("east", At(32)));
        Assert.Null(_slo.ViewOf("nowhere", At(4)));
    }

    [Fact]
    public void Of_too_many_targets_the_one_judged_longest_ago_makes_room()
    {
        for (var i = 0; i <= SloLimits.FindingsMax; i++)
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

    private TargetStanding StandingOf(string datacenter, int at, string target = Shop, string path = "/") =>
        _slo.StandingOf(datacenter, [target, $"GET {target}{path}"], At(at));

    private IReadOnlyList<TargetFinding> Hear(string datacenter, int at, params RequestLatency[] requests)
    {
        var told = new Outbox<TargetFinding>();
        _slo.Step(new SloInput.Reported(datacenter, new DatacenterSlo(Summary, requests)), At(at), told);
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
