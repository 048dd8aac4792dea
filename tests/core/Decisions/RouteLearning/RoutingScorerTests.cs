using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class RoutingScorerTests
{
    private readonly PlainLatencies _latencies = new();

    [Fact]
    public void While_the_gate_has_no_coordinate_no_round_trip_counts()
    {
        var far = Score(Dc("a", rtt: 300), isBootstrap: true);
        var near = Score(Dc("b", rtt: 3), isBootstrap: true);

        Assert.Equal(far.Score, near.Score);
        Assert.True(RoutingView.IsBootstrapping(9, 0.1));
        Assert.True(RoutingView.IsBootstrapping(1000, 0.9));
        Assert.False(RoutingView.IsBootstrapping(10, 0.8));
    }

    [Fact]
    public void The_blended_latency_is_asked_for_once_a_candidate()
    {
        List<DatacenterCandidate> all =
        [
            Dc("a"), Dc("b", health: DatacenterHealth.Busy), Dc("c"), Dc("d"),
        ];
        var router = new GateJobRouter(CapacityConfig.Default, _latencies);
        for (var i = 1; i <= 3; i++)
        {
            router.RouteJob(Request(count: 2), new RoutingView(all, false), At(i));
            Assert.Equal(all.Count * i, _latencies.Asked.Count);
        }

        Assert.All(all, dc => Assert.Equal(3, _latencies.Asked.Count(name => name == dc.Name.Text)));
    }

    [Theory]
    [InlineData(261, 261)]
    [InlineData(260, 10)]
    public void A_decision_tells_the_blended_latency_unless_the_delay_is_usual(int observed, double told)
    {
        _latencies.Observed["a"] = observed;
        var router = new GateJobRouter(CapacityConfig.Default, _latencies);
        var decision = router.RouteJob(Request(), View(Dc("a", rtt: 10)), At(0));

        Assert.Equal((told, observed, 1.0), Latencies(decision.Ranking[0].Score));
    }

    private DatacenterRoutingScore Score(DatacenterCandidate candidate, bool isBootstrap) =>
        new RoutingScorer(_latencies).Score(candidate, isBootstrap, At(0));

    private static (double, double, double) Latencies(in DatacenterRoutingScore score) =>
        (score.BlendedLatencyMs, score.ObservedLatencyMs, score.ObservedConfidence);
}
