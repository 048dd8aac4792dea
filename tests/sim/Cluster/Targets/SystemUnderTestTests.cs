using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Targets;
using Hyperscale.Det.Tests.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Cluster.Targets;

public sealed class SystemUnderTestTests
{
    private static readonly PlannedTarget Small =
        PlannedTarget.Standard with { RequestsPerSecondMax = 100, SaturatedTimes = 300 };

    private static readonly Duration Always = Duration.FromSeconds(60);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(70, 1)]
    [InlineData(80, 34)]
    [InlineData(85, 75)]
    [InlineData(100, 300)]
    [InlineData(130, 300)]
    public void It_is_slower_from_a_knee_on(int requestsPerSecond, int times) =>
        Assert.Equal(times, SystemUnderTest.TimesAt(requestsPerSecond, Small));

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public void Its_latencies_do_not_depend_on_how_requests_are_batched(int batch)
    {
        var counts = new SortedDictionary<long, long>();
        for (var before = 0; before < 7000; before += batch)
            foreach (var (time, count) in ResponseTimes.Of(before, batch))
                counts[time] = counts.GetValueOrDefault(time) + count;

        Assert.Equal(ResponseTimes.Of(0, 7000), counts.Select(one => (one.Key, one.Value)));
    }

    [Fact]
    public void It_counts_every_request_and_each_is_answered_or_not()
    {
        var (stats, count) = Load(PlannedTarget.Standard with
        {
            ErrorsPerThousand = 100,
            Spells = [new TargetSpell(Duration.Zero, Always, Times: 1, ErrorsPerThousand: 0, 250)],
        });

        Assert.True(stats.Requests > 0);
        Assert.Equal((stats.Requests, stats.Requests / 4), (count.Requests, count.Unanswered));
        Assert.Equal(stats.Requests - count.Unanswered, stats.Timed);
        Assert.Equal(["no answer", "status 503"], stats.ErrorKinds.Select(kind => kind.Kind));
        Assert.Equal(stats.Requests / 10, stats.Failed.Count);
    }

    [Fact]
    public void It_is_slow_for_a_while_for_everybody()
    {
        var slow = PlannedTarget.Standard with
        {
            Spells = [new TargetSpell(Duration.Zero, Always, Times: 10, 0, 0)],
        };

        Same(MedianOf(PlannedTarget.Standard) * 10, MedianOf(slow));
    }

    [Fact]
    public void It_is_far_from_some_datacenters()
    {
        var away = Duration.FromMilliseconds(100);

        Same(MedianOf(PlannedTarget.Standard) + away, MedianOf(FarFrom("dc-a")));
        Same(MedianOf(PlannedTarget.Standard), MedianOf(FarFrom("dc-b")));

        PlannedTarget FarFrom(string datacenter) =>
            PlannedTarget.Standard with { Distances = [new TargetDistance(datacenter, away)] };
    }

    [Fact]
    public void Beyond_its_capacity_it_refuses_half_and_leaves_half_without_an_answer()
    {
        var (stats, count) = Load(PlannedTarget.Standard with { RequestsPerSecondMax = 1 });

        Assert.InRange(count.Unanswered, stats.Requests * 4 / 10, stats.Requests / 2);
        Assert.InRange(stats.Failed.Count, stats.Requests * 4 / 10, stats.Requests / 2);
    }

    [Fact]
    public void It_has_seen_what_a_lost_worker_never_told()
    {
        var bench = Bench(PlannedTarget.Standard);
        bench.Run(seconds: 1);
        var process = bench.World.Processes.Of(CheckerBench.Attempt)[0];
        var told = process.RequestsTold;
        bench.Nodes.RunFor(Duration.FromMilliseconds(500));
        bench.Host(CheckerBench.Worker).Arm(new PlannedFault.Crash(
            Duration.Zero, CheckerBench.Worker, CrashPoint.Anywhere, CrashExtent.Machine, Always));

        Assert.Null(process.Told);
        Assert.True(bench.World.Targets.CountOf(CheckerBench.Attempt).Requests > told);
    }

    private static Duration MedianOf(PlannedTarget target) => Load(target).Stats.Succeeded.Quantile(500_000);

    // Buckets of latencies are 0.4% wide.
    private static void Same(Duration expected, Duration found) =>
        Assert.InRange(found.Nanoseconds, expected.Nanoseconds * 0.99, expected.Nanoseconds * 1.01);

    private static (AttemptStats Stats, TargetCount Count) Load(PlannedTarget target)
    {
        var bench = Bench(target);
        bench.Run(seconds: 5);
        return (
            bench.World.Processes.Of(CheckerBench.Attempt)[0].Told!,
            bench.World.Targets.CountOf(CheckerBench.Attempt));
    }

    private static CheckerBench Bench(PlannedTarget target)
    {
        var bench = new CheckerBench(
            new OneAnswer(), CalmPlan.Smallest with { Targets = [target] });
        bench.Nodes.Answer<NodeInput.Started>(
            CheckerBench.Worker, CheckerBench.Start());
        return bench;
    }
}
