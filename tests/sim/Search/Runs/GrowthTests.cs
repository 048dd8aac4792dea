using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Studies.Costs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class GrowthTests
{
    [Fact(Explicit = true)]
    public void Traffic_grows_no_faster_than_the_work_up_to_100_workers() => Compare(2, 50);

    [Fact(Explicit = true)]
    public void Traffic_grows_no_faster_than_the_work_up_to_1000_workers() => Compare(10, 100);

    [Fact(Explicit = true)]
    public void One_job_runs_on_64_datacenters_of_256_workers()
    {
        var world = new World(CostPlan.OfOneJob(datacenters: 64, workers: 256), AllCheckers.Create());

        world.Run();

        Assert.Equal(64 * 256, world.Processes.StartedCount);
    }

    [Fact(Explicit = true)]
    public void Large_clusters_keep_every_rule() => Assert.All(Enumerable.Range(1, 2), seed =>
        Assert.Null(PlanRunner.Run(PlanGenerator.Generate((ulong)seed, Profile.Large)).Failure));

    private static void Compare(int datacenters, int workers)
    {
        var small = CostMeter.Run(datacenters: 1, workers: 10);

        var large = CostMeter.Run(datacenters, workers);

        // Names and numbers get longer, and far datacenters need some messages twice.
        var timesMax = 1.25 * datacenters * workers / 10;
        Assert.All(small.Where(row => row.Value.Messages > 0), row =>
        {
            Assert.InRange(large[row.Key].Messages, 1, row.Value.Messages * timesMax);
            Assert.InRange(large[row.Key].Bytes, 1, row.Value.Bytes * timesMax);
        });
    }
}
