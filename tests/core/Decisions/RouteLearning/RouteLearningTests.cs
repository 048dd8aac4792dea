using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

/// <summary>The router and what it learns of the jobs that it routes.</summary>
public sealed class RouteLearningTests
{
    private readonly ObservedLatencyTracker _tracker = new(AdaptiveRoutingConfig.Default);
    private readonly GateJobRouter _router;
    private readonly SortedDictionary<string, double> _overhead = new(StringComparer.Ordinal);
    private long _sequence;
    private double _second;
    private double _jobsPerSecond = 1;

    public RouteLearningTests() =>
        _router = new GateJobRouter(CapacityConfig.Default, _tracker);

    [Theory]
    [InlineData(0.2)]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(10)]
    [InlineData(100)]
    public void A_datacenter_whose_overhead_triples_is_left_in_20_jobs_and_taken_again_in_half_an_hour(
        double jobsPerSecond)
    {
        (_overhead["a"], _overhead["b"], _jobsPerSecond) = (200, 220, jobsPerSecond);
        var views = new[] { Dc("a", 40), Dc("b", 60) };
        Run(40 * jobsPerSecond, views);
        Assert.Equal("a", Run(20, views));

        _overhead["a"] = 600;
        Run(20, views);
        Assert.Equal("b", Run(1, views));

        _overhead["a"] = 200;
        Run(1800 * jobsPerSecond, views);
        Assert.Equal("a", Run(1, views));
    }

    [Theory]
    [InlineData(1000, 30)]
    [InlineData(400, 60)]
    public void A_gate_that_has_only_met_a_slow_datacenter_leaves_it_nonetheless(
        double slowMs, double otherRtt)
    {
        var views = new[] { Dc("a", 5), Dc("b", otherRtt) };
        for (var i = 0; i < 60 && Route(views).Primaries.Single() == "a"; i++) Learn("a", slowMs);

        Assert.Equal(["b"], Route(views).Primaries);
        Learn("b", 80 + (2 * otherRtt));
        Assert.Equal(["b"], Route(views).Primaries);
    }

    [Fact]
    public void Each_result_is_a_lesson_to_tell_the_other_gates()
    {
        Learn("a", 200);
        Learn("b", 200);

        Assert.Equal(2, _tracker.Lessons);
    }

    /// <summary>Routes so many jobs and tells where the last one went.</summary>
    private string Run(double jobs, DatacenterCandidate[] views)
    {
        var last = "";
        for (var i = 0; i < jobs; i++)
        {
            var decision = Route(views);
            var primary = decision.Primaries.Single();
            Learn(primary, _overhead[primary]);
            last = primary;
        }

        return last;
    }

    private RoutingDecision Route(DatacenterCandidate[] views) =>
        _router.RouteJob(Request(), View(views), At(_second += 1 / _jobsPerSecond));

    private void Learn(string datacenter, double overheadMs) => _tracker.Observe(
        new(DatacenterName.Of(datacenter), ++_sequence, At(_second), null),
        new Duration((long)(overheadMs * 1_000_000)), At(_second));
}
