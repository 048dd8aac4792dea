using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

/// <summary>When a job goes to another datacenter than the nearest, which is <c>a</c>.</summary>
public sealed class DetourTests
{
    private static readonly DatacenterCandidate A = Dc("a", rtt: 1);
    private static readonly DatacenterCandidate B = Dc("b", rtt: 300);
    private static readonly DatacenterCandidate BusyB = Dc("b", rtt: 300, health: DatacenterHealth.Busy);
    private static readonly RoutingRequest WithSlo = new(1, 1, [], []) { HasSlo = true };
    private static readonly RoutingRequest PrefersB = Request(preferred: ["b"]);

    [Fact]
    public void A_job_starts_in_a_preferred_datacenter_that_has_free_cores_and_is_not_degraded()
    {
        Assert.Equal(("b", RoutingReason.Preferred), Route(PrefersB, A, B));
        Assert.Equal("b", Route(PrefersB, A, BusyB).To);
        Assert.Equal("b", Route(PrefersB, A, B with { Targets = TargetStanding.Slow }).To);
        Assert.Equal("a", Route(PrefersB, A, Full("b")).To);
        Assert.Equal("a", Route(PrefersB, A, Dc("b", health: DatacenterHealth.Degraded)).To);
        Assert.Equal("a", Route(PrefersB, A, Broken(B, SloRule.P95Degraded)).To);
    }

    [Fact]
    public void Health_by_latency_ranks_among_datacenters_with_free_cores()
    {
        var degraded = Broken(A, SloRule.P95Degraded);

        Assert.Equal(("b", RoutingReason.SloForced), Route(Request(), degraded, B));
        Assert.Equal("b", Route(Request(), degraded, BusyB).To);
        Assert.Equal("b", Route(Request(), degraded, Broken(B, SloRule.P50Busy)).To);
        Assert.Equal("a", Route(Request(), degraded, Broken(B, SloRule.P99Degraded)).To);
    }

    [Fact]
    public void Health_by_latency_excludes_no_datacenter_and_makes_no_job_wait()
    {
        var unhealthy = Broken(A, SloRule.P99Unhealthy);

        Assert.Equal("a", Route(Request(), unhealthy).To);
        Assert.Equal("a", Route(Request(), unhealthy, Full("b")).To);
        Assert.Equal("a", Route(Request(), unhealthy, Dc("b", isHealthStale: true)).To);
    }

    [Fact]
    public void Only_a_job_with_an_slo_follows_a_clearly_better_prediction()
    {
        var (pressed, idle) = (Predicted(A, 1.2), Predicted(B, 1));

        Assert.Equal(("b", RoutingReason.SloPredicted), Route(WithSlo, pressed, idle));
        Assert.Equal("a", Route(Request(), pressed, idle).To);
        Assert.Equal("a", Route(WithSlo, pressed, Predicted(B, 1.16)).To);
        Assert.Equal("b", Route(WithSlo, pressed, B).To);
        Assert.Equal("a", Route(WithSlo, pressed, Predicted(Full("b"), 1)).To);
        Assert.Equal("a", Route(WithSlo, pressed, idle with { Targets = TargetStanding.Slow }).To);
    }

    [Fact]
    public void An_explanation_has_each_signal_and_the_prediction()
    {
        var decision = Decide(Request(), Predicted(Broken(A, SloRule.P50Busy), 1.2));

        Assert.Equal(
            "a: managers healthy; resources healthy; latency busy (all targets respond to it slower than "
            + "others, at p50); predicted score 1.20 (its workers use 50% of their CPU and 25% of their "
            + "memory)",
            RoutingExplanation.Lines(decision, decision.Primaries)[^1]);
    }

    private static DatacenterCandidate Broken(DatacenterCandidate candidate, SloRule rule) =>
        candidate with { Signals = candidate.Signals with { Latency = rule } };

    private static DatacenterCandidate Predicted(DatacenterCandidate candidate, double score) =>
        candidate with { Signals = candidate.Signals with { Prediction = new(score, 0.5, 0.25) } };

    private static RoutingDecision Decide(RoutingRequest request, params DatacenterCandidate[] all) =>
        new GateJobRouter(CapacityConfig.Default, HysteresisConfig.Default, new PlainLatencies())
            .RouteJob(request, View(all), At(0));

    private static (string To, RoutingReason Reason) Route(
        RoutingRequest request, params DatacenterCandidate[] all) =>
        Decide(request, all) is var decision ? (decision.Primaries.Single(), decision.Reason) : default;
}
