using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.SloHealth.SloBench;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>Datacenters that differ at the same time, and what follows from such evidence.</summary>
public sealed class LatencyComparisonsTests
{
    private readonly SloBench _gate = new();

    // The target of p95 is 200 ms, and it may be exceeded twice.
    [Theory]
    [InlineData(399, 10, TargetStanding.Unblamed)]
    [InlineData(400, 10, TargetStanding.Slow)]
    [InlineData(599, 300, TargetStanding.Unblamed)]
    [InlineData(600, 300, TargetStanding.Slow)]
    [InlineData(900, 800, TargetStanding.Unblamed)]
    public void What_counts_is_the_ratio_to_the_target_or_to_another_datacenter_if_that_is_more(
        float own, float other, TargetStanding standing)
    {
        _gate.RunBoth(10, Met(own), Met(other));

        Assert.Equal(standing, _gate.StandingOf("east", 11));
        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("west", 11));
        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 11, Mail));
    }

    [Theory]
    [InlineData(9, 0, 100, false)]
    [InlineData(10, 0, 100, true)]
    [InlineData(24, 5, 100, false)]
    [InlineData(26, 5, 100, true)]
    [InlineData(100, 100, 100, false)]
    [InlineData(9, 0, 20, false)]
    [InlineData(10, 0, 20, true)]
    [InlineData(9, 0, 9, false)]
    public void Failures_count_by_comparison_and_few_requests_need_a_larger_difference(
        int own, int other, int samples, bool isBlamed)
    {
        _gate.RunBoth(10, Met(10, own, samples), Met(10, other, samples));

        Assert.Equal(
            isBlamed ? TargetStanding.Failing : TargetStanding.Unblamed, _gate.StandingOf("east", 11));
    }

    [Theory]
    [InlineData(0, 100, 100)]
    [InlineData(10, 0, 49)]
    public void Failed_requests_do_not_look_fast_and_few_prove_no_latency(float p95, int failed, int samples)
    {
        _gate.RunBoth(10, Met(900), Met(p95, failed, samples));

        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 11));
    }

    [Theory]
    [InlineData(2, TargetStanding.Slow)]
    [InlineData(3, TargetStanding.Unblamed)]
    public void The_parts_of_a_job_are_compared_only_if_they_began_together(
        int later, TargetStanding standing)
    {
        _gate.RunBoth(10, [Met(900)], [Met(10)], later);

        Assert.Equal(standing, _gate.StandingOf("east", 20));
    }

    [Theory]
    [InlineData(999, TargetStanding.Unblamed)]
    [InlineData(1000, TargetStanding.Slow)]
    public void A_slow_tail_alone_needs_many_requests(int samples, TargetStanding standing)
    {
        var good = Met(10, samples: samples);

        _gate.RunBoth(10, good with { Summary = good.Summary with { P95Ms = 900, P99Ms = 900 } }, good);

        Assert.Equal(standing, _gate.StandingOf("east", 11));
    }

    [Theory]
    [InlineData(1, TargetStanding.Slow)]
    [InlineData(2, TargetStanding.Unblamed)]
    public void Two_short_jobs_side_by_side_are_compared_only_if_they_are_the_same_work(
        int work, TargetStanding standing)
    {
        _gate.Run("west", 10, Met(10, work: work));
        _gate.Run("east", 10, Met(900));

        Assert.Equal(standing, _gate.StandingOf("east", 20));
    }

    [Fact]
    public void Running_loads_of_any_work_are_compared_once_they_share_two_batches()
    {
        HearBoth(10, Met(900), Met(10, work: 2));
        _gate.Hear("east", 15, Met(900) with { From = Duration.FromSeconds(15) });
        Assert.Empty(_gate.Told);

        HearBoth(20, Met(900), Met(10, work: 2));
        Assert.Equal([new TargetFinding("east", Shop, IsSlow: true)], _gate.Told);
    }

    [Theory]
    [InlineData(10, 900)]
    [InlineData(900, 10)]
    public void A_change_for_all_blames_no_datacenter_that_shows_it_sooner_or_later(float before, float after)
    {
        for (var at = 10; at <= 100; at += 10)
        {
            _gate.Hear("east", at, Met(at < 50 ? before : after));
            _gate.Hear("west", at + 5, Met(at < 60 ? before : after));
        }

        Assert.Empty(_gate.Told);
    }

    [Fact]
    public void A_short_heavy_load_is_not_compared_with_the_long_batches_of_a_light_one()
    {
        var light = Met(10) with { From = Duration.FromSeconds(100) };
        _gate.Hear("west", 100, light);
        foreach (var at in (int[])[100, 110]) _gate.Hear("east", at, Met(900));
        _gate.Hear("west", 200, light);

        Assert.Empty(_gate.Told);
    }

    [Fact]
    public void Loads_that_take_turns_are_not_compared()
    {
        foreach (var at in (int[])[10, 20]) _gate.Hear("east", at, Met(900));
        foreach (var at in (int[])[30, 40]) _gate.Hear("west", at, Met(10));
        foreach (var at in (int[])[50, 60]) _gate.Hear("east", at, Met(900));

        Assert.Empty(_gate.Told);
    }

    [Fact]
    public void A_script_is_steered_by_a_host_that_its_job_does_not_name()
    {
        _gate.RunBoth(10, Met(900) with { Script = "script a.js" }, Met(10) with { Script = "script a.js" });

        Assert.Equal(TargetStanding.Slow, _gate.StandingOf("east", 11, "script a.js"));
        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 11, "script b.js"));
    }

    [Fact]
    public void A_finding_holds_for_half_an_hour()
    {
        _gate.RunBoth(10, Met(900), Met(10));

        Assert.Equal(TargetStanding.Slow, _gate.StandingOf("east", 1809));
        _gate.Hear("east", 1810);
        Assert.Equal([true, false], _gate.Told.Select(one => one.IsSlow));
    }

    // The later job wants a p95 of 5 s.
    [Theory]
    [InlineData(399, 100, TargetStanding.Unblamed)]
    [InlineData(400, 100, TargetStanding.Slow)]
    [InlineData(10, 49, TargetStanding.Slow)]
    public void A_finding_ends_when_enough_later_requests_meet_its_own_target(
        float later, int samples, TargetStanding standing)
    {
        _gate.RunBoth(10, Met(900), Met(10));

        _gate.Run("east", 60, Met(later, samples: samples, work: 2) with { Target = new(null, 5000, null) });

        Assert.Equal(standing, _gate.StandingOf("east", 61));
    }

    [Fact]
    public void A_gate_that_starts_gets_a_finding_with_its_age()
    {
        _gate.RunBoth(10, Met(900), Met(10));
        var (started, told) = (new SloBench(), _gate.Slo.ShareFindings(At(610)));

        started.Step(new SloInput.FindingsHeard(told), 5);

        Assert.Equal(
            [new SlowTarget(Shop, IsFailing: false, Duration.FromSeconds(1799))],
            started.Slo.ListSlowTargets("east", null, At(1204)));
        Assert.Empty(started.Slo.ListSlowTargets("east", null, At(1205)));
    }

    [Fact]
    public void An_old_finding_of_another_gate_does_not_take_back_a_recovery()
    {
        _gate.RunBoth(10, Met(900), Met(10));
        var old = _gate.Slo.ShareFindings(At(100));
        _gate.Hear("east", 90, Met(10));

        _gate.Step(new SloInput.FindingsHeard(old), 100);

        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 101));
    }

    [Fact]
    public void A_datacenter_is_slow_for_all_jobs_if_two_works_on_two_targets_say_so_and_none_otherwise()
    {
        const string other = "http://other:80";
        _gate.RunBoth(10, [Met(900), Met(900, target: Mail)], [Met(10), Met(10, target: Mail)]);
        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 11, other));

        _gate.RunBoth(30, Met(900, target: Mail, work: 2), Met(10, target: Mail, work: 2));
        Assert.Equal(TargetStanding.Slow, _gate.StandingOf("east", 31, other));
        _gate.Run("east", 40, Met(10, target: "http://news:80", work: 3));
        Assert.Equal(TargetStanding.Unblamed, _gate.StandingOf("east", 41, other));
    }

    [Theory]
    [InlineData(900, 20, SloRule.P95Degraded)]
    [InlineData(20, 20, SloRule.None)]
    [InlineData(900, 900, SloRule.None)]
    public void Only_a_datacenter_that_is_slow_for_all_targets_loses_health(
        float mail, float elsewhere, SloRule broken)
    {
        _gate.RunBoth(10, Met(900), Met(elsewhere));
        _gate.RunBoth(10, Met(mail, target: Mail, work: 2), Met(elsewhere, target: Mail, work: 2));
        foreach (var at in (int[])[10, 190]) _gate.Hear("east", at);

        Assert.Equal(broken, _gate.Slo.HealthOf("east", At(190)).Broken);
    }

    [Fact]
    public void What_is_known_of_a_datacenter_is_told_with_its_age_while_it_counts()
    {
        _gate.RunBoth(11, Met(900), Met(10));
        _gate.Hear("east", 11);

        var view = _gate.Slo.ViewOf("east", At(14))!;
        Assert.Equal((Duration.FromSeconds(3), Duration.FromSeconds(27)), (view.Summary.Age, view.Left));
        Assert.Equal([new SlowTarget(Shop, IsFailing: false, Duration.FromSeconds(3))], view.SlowTargets);
        Assert.NotNull(_gate.Slo.ViewOf("east", At(41)));
        Assert.Null(_gate.Slo.ViewOf("east", At(42)));
    }

    [Fact]
    public void Many_healthy_targets_and_works_push_out_no_blame()
    {
        _gate.RunBoth(10, Met(900), Met(10));

        for (var i = 0; i <= SloLimits.WorksMax; i++)
            _gate.Run("east", 20 + i, Met(10, target: $"http://t{i}:80", work: 2 + i));

        Assert.Equal(TargetStanding.Slow, _gate.StandingOf("east", 1000));
    }

    private void HearBoth(int at, RequestLatency east, RequestLatency west)
    {
        _gate.Hear("east", at, east);
        _gate.Hear("west", at, west);
    }
}
