using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class GateJobRouterTests
{
    private static readonly DatacenterCandidate Near = Dc("near", rtt: 15);
    private static readonly DatacenterCandidate Far = Dc("far", rtt: 90);
    private static readonly RoutingRequest PrefersNear = Request(preferred: ["near"]);

    private static readonly RoutingRequest WithSlo =
        Request() with { Workload = JobWorkload.Unknown with { HasSlo = true } };

    [Fact]
    public void An_explicit_list_is_kept_to_even_when_it_leaves_nothing()
    {
        var dead = Dc("c", health: DatacenterHealth.Unhealthy);
        AssertGoes("far", RoutingReason.OnlyChoice, Route(Request(only: ["far", "c"]), Near, Far, dead));

        var decision = Route(Request(only: ["c"]), Near, dead);

        Assert.Equal(
            (RoutingOutcome.Failed, RoutingReason.NoneEligible), (decision.Outcome, decision.Reason));
        Assert.Equal(
            "near: it is not in the job's list; c: it has no workers", RoutingExplanation.Failure(decision));
    }

    [Fact]
    public void A_job_waits_rather_than_go_where_it_cannot_run_even_if_it_prefers_that()
    {
        var full = Waiting("far", 600);

        AssertGoes("far", RoutingReason.Workers, Route(PrefersNear, Near with { IsTooSmall = true }, full));
        AssertGoes("far", RoutingReason.Workers, Route(PrefersNear, Near with { MissingTool = "k6" }, full));
        AssertGoes(
            "far", RoutingReason.Answers, Route(PrefersNear, Near with { IsHealthStale = true }, full));
        AssertGoes(
            "far", RoutingReason.Answers,
            Route(PrefersNear, Near with { HealthReason = HealthReason.FewManagers }, full));
    }

    [Fact]
    public void No_finding_health_or_latency_overrules_a_preference()
    {
        var worst = Blamed(Dc("far", rtt: 300, health: DatacenterHealth.Degraded)) with
        {
            LastFault = new(PartGrade.Failing, default),
            Signals = HealthSignals.Healthy with { Latency = SloRule.P99Unhealthy },
        };

        AssertGoes("far", RoutingReason.Preferred, Route(Request(preferred: ["far"]), Near, worst));
    }

    [Theory]
    [InlineData(60, 0, "near")]
    [InlineData(61, 0, "far")]
    [InlineData(600, 300, "far")]
    [InlineData(600, 301, "near")]
    public void A_job_leaves_its_preferred_datacenter_only_to_save_enough_of_a_long_wait(
        int wait, int elsewhere, string chosen) => AssertGoes(
        chosen, chosen == "near" ? RoutingReason.Preferred : RoutingReason.Spillover,
        Route(PrefersNear, Waiting("near", wait), Waiting("far", elsewhere)));

    [Fact]
    public void A_job_does_not_leave_its_preferred_datacenter_for_one_with_a_finding() =>
        Assert.Equal(["near"], Route(PrefersNear, Waiting("near", 600), Blamed(Far)).Primaries);

    [Fact]
    public void Two_preferred_datacenters_do_not_spill_to_the_same_one()
    {
        var request = Request(count: 2, preferred: ["a", "b"]);

        var decision = Route(request, Waiting("a", 600), Waiting("b", 900), Far);

        Assert.Equal(["a", "far", "b"], decision.Ranking.Select(place => place.Name));
    }

    [Fact]
    public void A_job_waits_rather_than_go_where_a_finding_applies()
    {
        var decision = Route(Request(), Blamed(Near), Waiting("far", 3600));

        AssertGoes("far", RoutingReason.Finding, decision);
        Assert.Equal(["far"], new EligibleDatacenters(decision, [], []).ForMoves.Select(one => one.Name));
    }

    [Fact]
    public void If_a_finding_applies_everywhere_none_does() =>
        AssertGoes("far", RoutingReason.ShortestWait, Route(Request(), Blamed(Waiting("a", 9)), Blamed(Far)));

    [Theory]
    [InlineData(0, "near")]
    [InlineData(5, "far")]
    public void A_trial_needs_cores_at_once(int wait, string chosen) => Assert.Equal(
        [chosen],
        Route(Request(), Blamed(Waiting("near", wait), trialInMinutes: 0), Waiting("far", 600)).Primaries);

    [Fact]
    public void A_job_takes_the_shortest_wait_however_little_shorter()
    {
        var decision =
            Route(Request(), Waiting("near", 3600, rtt: 1), Waiting("far", 3599, rtt: 300), Full("x"));

        AssertGoes("far", RoutingReason.ShortestWait, decision);
        Assert.Equal(RoutingOutcome.Queued, decision.Outcome);
    }

    [Fact]
    public void Among_free_datacenters_each_measure_counts_before_the_next()
    {
        var crowded = HealthSignals.Healthy with { Prediction = new(1.3, Cpu: 0.9, Memory: 0) };
        var slow = HealthSignals.Healthy with { Latency = SloRule.P50Busy };
        var failed = Far with { LastFault = new(PartGrade.Failing, default) };
        var missed = Near with { LastFault = new(PartGrade.Slow, default) };

        AssertGoes("far", RoutingReason.RanEarlier, Route(WithSlo with { Earlier = ["far"] }, Near, failed));
        AssertGoes("far", RoutingReason.LastJob, Route(WithSlo, missed, Far with { Signals = slow }));
        AssertGoes("near", RoutingReason.LastJob, Route(WithSlo, missed, failed with { RttMs = 1 }));
        AssertGoes(
            "far", RoutingReason.Health,
            Route(WithSlo, Near with { Signals = slow }, Far with { Signals = crowded }));
        AssertGoes("far", RoutingReason.Prediction, Route(WithSlo, Near with { Signals = crowded }, Far));
        AssertGoes("near", RoutingReason.Latency, Route(Request(), Near with { Signals = crowded }, Far));
        AssertGoes("a", RoutingReason.Name, Route(Request(), Dc("b", rtt: 1), Dc("a", rtt: 9)));
    }

    [Fact]
    public void A_bad_last_job_makes_no_job_wait()
    {
        var near = Near with { LastFault = new(PartGrade.Failing, default) };

        Assert.Equal(["near"], Route(Request(), near, Waiting("far", 1)).Primaries);
    }

    [Fact]
    public void A_decision_names_the_rule_that_has_changed_the_choice_and_the_one_against_each_other()
    {
        var dead = Dc("dead", health: DatacenterHealth.Unhealthy);
        var decision = Route(Request(), Far, Dc("farther", rtt: 200), Blamed(Near), dead);

        AssertGoes("far", RoutingReason.Finding, decision);
        Assert.Equal(
            [
                "far comes before farther by rule 5: this datacenter has the lowest latency",
                "far comes before near by rule 3: a finding keeps the job out of another datacenter",
                "dead cannot run the job: it has no workers",
            ],
            RoutingExplanation.Alternatives(decision));
    }

    [Fact]
    public void A_degraded_datacenter_is_told() => Assert.Equal(
        RoutingOutcome.Degraded,
        Route(Request(count: 2), Near, Dc("b", health: DatacenterHealth.Degraded)).Outcome);

    [Fact]
    public void Every_datacenter_is_ranked_or_excluded_in_whatever_order_it_is_known() =>
        Gen.Select(Any, Gen.Int[1, 4], Gen.Int[0, 7].Array[0, 3]).Sample((all, count, preferred) =>
        {
            var request = Request(count, preferred: [.. preferred.Select(number => $"dc{number}")]);
            var decision = Route(request, [.. all]);

            var names = decision.Ranking.Select(place => place.Name).ToList();
            Assert.Equal(
                all.Select(dc => dc.Name.Text).Order(),
                names.Concat(decision.Excluded.Select(excluded => excluded.Datacenter)).Order());
            Assert.Equal(
                names, Route(request, [.. Enumerable.Reverse(all)]).Ranking.Select(place => place.Name));
            Assert.DoesNotContain("", RoutingExplanation.Lines(decision));
        });

    internal static GateJobRouter NewRouter(IBlendedLatencies latencies) =>
        new(CapacityConfig.Default, latencies);

    private static void AssertGoes(string datacenter, RoutingReason reason, RoutingDecision decision) =>
        Assert.Equal((datacenter, reason), (decision.Primaries.Single(), decision.Reason));

    private static RoutingDecision Route(RoutingRequest request, params DatacenterCandidate[] all) =>
        NewRouter(new PlainLatencies()).RouteJob(request, View(all), Instant.Zero);
}
