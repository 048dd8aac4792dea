using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class RoutingHysteresisTests
{
    private readonly GateJobRouter _router = new(
        CapacityConfig.Default, HysteresisConfig.Default, new PlainLatencies());

    [Fact]
    public void A_choice_is_held_for_thirty_seconds_and_heads_the_answer()
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        Expect(29.9, "a", RoutingReason.HoldDownRetained, Dc("a", 50), Dc("b", 5));
        Expect(30, "b", RoutingReason.ImprovementThresholdMet, Dc("a", 50), Dc("b", 5));
        Expect(31, "b", RoutingReason.HoldDownRetained, Dc("a", 1), Dc("b", 5));
        Expect(60, "b", RoutingReason.BelowThresholdRetained, Dc("a", 5), Dc("b", 5));
    }

    [Theory]
    [InlineData(39.9, "b")]
    [InlineData(40.0, "a")]
    [InlineData(45.0, "a")]
    public void A_challenger_has_to_be_better_by_a_fifth(double rtt, string chosen)
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        Expect(
            60, chosen,
            chosen == "a" ? RoutingReason.BelowThresholdRetained : RoutingReason.ImprovementThresholdMet,
            Dc("a", 50), Dc("b", rtt));
    }

    [Fact]
    public void Exclusion_and_a_lower_bucket_break_the_hold_down()
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        var gone = Dc("a", health: DatacenterHealth.Unhealthy);
        Expect(1, "b", RoutingReason.ExclusionForced, gone, Dc("b", 60));
        Expect(2, "b", RoutingReason.HoldDownRetained, Dc("a", 1), Dc("b", 60));
        var pressed = Dc("b", 1, health: DatacenterHealth.Busy) with
        {
            HealthReason = HealthReason.Resources,
        };
        Expect(3, "a", RoutingReason.BucketDropForced, Dc("a", 90), pressed);
    }

    [Fact]
    public void Jobs_go_around_a_full_datacenter_one_by_one_and_its_place_is_kept()
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        Expect(1, "b", RoutingReason.FullDetour, Full("a", 50), Dc("b", 60));
        Expect(2, "a", RoutingReason.HoldDownRetained, Dc("a", 50), Dc("b", 60));
        Expect(40, "b", RoutingReason.FullDetour, Full("a", 50), Dc("b", 60));
        Expect(41, "a", RoutingReason.BelowThresholdRetained, Dc("a", 50), Dc("b", 60));
        // That it is full does not shield it from one that is better by a fifth.
        Expect(42, "b", RoutingReason.ImprovementThresholdMet, Full("a", 50), Dc("b", 30));
        Expect(43, "b", RoutingReason.HoldDownRetained, Dc("a", 50), Dc("b", 60));
    }

    [Fact]
    public void Where_all_are_full_a_job_waits_at_home()
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        Expect(1, "a", RoutingReason.HoldDownRetained, Full("a", 50), Full("b", 30));
        Expect(40, "a", RoutingReason.BelowThresholdRetained, Full("a", 50), Full("b", 45));
        Expect(41, "b", RoutingReason.ImprovementThresholdMet, Full("a", 50), Full("b", 39));
    }

    [Fact]
    public void A_full_datacenter_comes_after_all_that_are_not_even_once_it_has_lost_its_place()
    {
        Route(Request(), 0, Dc("a", 50), Dc("b", 60), Dc("c", 70));
        var decision = Route(Request(), 42, Full("a", 50), Dc("b", 30), Dc("c", 70));

        Assert.Equal(RoutingReason.ImprovementThresholdMet, decision.Reason);
        Assert.Equal(["b", "c", "a"], decision.Ranking.Select(score => score.Datacenter));
    }

    [Fact]
    public void Of_a_detour_it_is_told_that_the_datacenter_would_have_to_have_room()
    {
        Route(Request(), 0, Dc("a", 50), Dc("b", 60), Dc("c", 70));
        var detour = Route(Request(), 40, Full("a", 50), Dc("b", 60), Dc("c", 70));

        Assert.Equal(RoutingReason.FullDetour, detour.Reason);
        Assert.Equal(
            "a would get the job if it were Healthy; it is Busy",
            Assert.Single(RoutingExplanation.Alternatives(detour), other => other.Datacenter == "a").Text);
    }

    [Fact]
    public void A_switch_is_told_even_when_the_job_goes_around_another_datacenter_as_well()
    {
        var request = Request(count: 2);
        Route(request, 0, Dc("a", 50), Dc("b", 60), Dc("c", 70), Dc("d", 80));
        var gone = Dc("b", health: DatacenterHealth.Unhealthy);
        var decision = Route(request, 1, Full("a", 50), gone, Dc("c", 70), Dc("d", 80));

        Assert.Equal(RoutingReason.ExclusionForced, decision.Reason);
        Assert.Equal(["c", "d"], decision.Primaries);
    }

    [Fact]
    public void A_full_datacenter_loses_its_place_for_all_that_is_more_than_that()
    {
        Expect(0, "a", RoutingReason.InitialSelection, Dc("a", 50), Dc("b", 60));
        Expect(
            1, "b", RoutingReason.BucketDropForced, Full("a", 50) with { IsHealthStale = true }, Dc("b", 60));
        Expect(2, "b", RoutingReason.HoldDownRetained, Dc("a", 50), Dc("b", 60));
    }

    [Fact]
    public void Of_several_primaries_only_the_full_one_is_gone_around_and_what_would_change_that_is_told()
    {
        var request = Request(count: 2);
        Route(request, 0, Dc("a", 50), Dc("b", 60), Dc("c", 70), Dc("d", 80));
        var detour = Route(request, 1, Full("a", 50), Dc("b", 60), Dc("c", 70), Dc("d", 80));

        Assert.Equal(RoutingReason.FullDetour, detour.Reason);
        Assert.Equal(["b", "c"], detour.Primaries);
        Assert.Equal(["d", "a"], detour.Fallback);
        Assert.Contains(
            RoutingExplanation.Alternatives(detour),
            alternative => alternative.Text == "a would get the job if it were Healthy; it is Busy");
        var after = Route(request, 2, Dc("a", 50), Dc("b", 60), Dc("c", 70), Dc("d", 80));
        Assert.Equal(["a", "b"], after.Primaries);
        Assert.Equal(RoutingReason.HoldDownRetained, after.Reason);
    }

    [Fact]
    public void A_job_can_go_around_a_full_datacenter_to_one_that_just_lost_its_place()
    {
        var request = Request(count: 2);
        Route(request, 0, Dc("a", 50), Dc("b", 60), Dc("c", 70));
        var pressed = Dc("a", 50, health: DatacenterHealth.Busy) with
        {
            HealthReason = HealthReason.Resources,
        };
        var decision = Route(request, 1, pressed, Full("b", 60), Dc("c", 70));

        Assert.Equal(RoutingReason.BucketDropForced, decision.Reason);
        Assert.Equal(["c", "a"], decision.Primaries);
        Assert.Equal(At(30), decision.ToBeat?.HeldUntil);
    }

    [Fact]
    public void Several_incumbents_are_kept_each_by_itself()
    {
        var request = Request(count: 2);
        Route(request, 0, Dc("a", 50), Dc("b", 60), Dc("c", 70));
        var decision = Route(request, 40, Dc("a", 50), Dc("b", 60), Dc("c", 47));

        Assert.Equal(["a", "c"], decision.Primaries);
        Assert.Equal(RoutingReason.ImprovementThresholdMet, decision.Reason);
        // The newcomer is held down, the other one is not any more.
        Assert.Equal(["c", "b"], Route(request, 50, Dc("a", 90), Dc("b", 10), Dc("c", 100)).Primaries);
    }

    [Fact]
    public void Every_reason_has_a_name_of_its_own() =>
        Assert.Equal(
            Enum.GetValues<RoutingReason>().Length,
            Enum.GetValues<RoutingReason>().Select(RoutingNames.Of).Distinct().Count());

    private void Expect(double at, string primary, RoutingReason reason, params DatacenterCandidate[] all)
    {
        var decision = Route(Request(), at, all);
        Assert.Equal((primary, RoutingNames.Of(reason)), (decision.Primaries.Single(),
            RoutingNames.Of(decision.Reason)));
    }

    private RoutingDecision Route(RoutingRequest request, double at, params DatacenterCandidate[] all)
    {
        var decision = _router.RouteJob(request, View(all), At(at));
        _router.CheckInvariants();
        return decision;
    }
}
