using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class RoutingScorerTests
{
    private readonly PlainLatencies _latencies = new();

    [Fact]
    public void A_score_is_the_product_of_its_parts()
    {
        _latencies.Observed["a"] = 800;
        var score = Score(
            Dc("a", rtt: 40, free: 40, managers: 4, circuits: 1),
            Request(preferred: ["a"]));

        Assert.Equal((800.0, 800.0, 1.0), Latencies(score));
        Assert.Equal(40, score.PredictedRttMs);
        Assert.Equal((0.6, 0.25), (score.Utilization, score.CircuitPressure));
        Assert.Equal(1 + 0.3 + 0.05, score.LoadFactor, 1e-12);
        Assert.Equal(0.9, score.PreferenceFactor);
        Assert.Equal(800 * 1.35 * 0.9, score.Score, 1e-9);
    }

    [Fact]
    public void While_the_gate_has_no_coordinate_load_alone_counts()
    {
        var far = Score(Dc("a", rtt: 300, free: 80), isBootstrap: true);
        var near = Score(Dc("b", rtt: 3, free: 60), isBootstrap: true);

        Assert.Equal((1.1, 1.2), (Math.Round(far.Score, 9), Math.Round(near.Score, 9)));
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
        var router = new GateJobRouter(CapacityConfig.Default, HysteresisConfig.Default, _latencies);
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
        var router = new GateJobRouter(CapacityConfig.Default, HysteresisConfig.Default, _latencies);
        var decision = router.RouteJob(Request(), View(Dc("a", rtt: 10)), At(0));

        Assert.Equal((told, observed, 1.0), Latencies(decision.Ranking[0]));
    }

    [Fact]
    public void A_score_never_falls_when_anything_gets_worse() => Gen.Select(
            Gen.Double[1, 10_000], Gen.Double[0, 10_000], Gen.Int[0, 100], Gen.Int[0, 10])
        .Sample((rtt, more, free, circuits) =>
        {
            double Of(double rtt, int free, int circuits) => Score(
                Dc("a", rtt, free, managers: 10, circuits: circuits)).Score;

            var score = Of(rtt, free, circuits);
            Assert.True(score > 0 && double.IsFinite(score));
            Assert.True(Of(rtt + more, free, circuits) >= score);
            Assert.True(Of(rtt, free / 2, circuits) >= score);
            Assert.True(Of(rtt, free, Math.Min(10, circuits * 2)) >= score);
        });

    private DatacenterRoutingScore Score(
        DatacenterCandidate candidate,
        RoutingRequest? request = null,
        bool isBootstrap = false) => new RoutingScorer(_latencies, ScoreWeights.Default).Score(
            candidate, request ?? Request(), isBootstrap, At(0));

    private static (double, double, double) Latencies(in DatacenterRoutingScore score) =>
        (score.BlendedLatencyMs, score.ObservedLatencyMs, score.ObservedConfidence);
}
