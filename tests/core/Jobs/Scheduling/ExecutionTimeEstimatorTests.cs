using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Jobs.Scheduling.PlanBench;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

public sealed class ExecutionTimeEstimatorTests
{
    [Fact]
    public void Completions_are_walked_in_order_until_the_cores_suffice() => AssertWaits(
        new PlanBench(10).Run(4, until: 30).Run(2, until: 10).Run(3, until: 20),
        (1, 0), (2, 10), (3, 10), (4, 20), (6, 20), (7, 30), (10, 30), (11, null));

    [Fact]
    public void Free_cores_of_two_workers_are_no_room_for_one_workflow() => AssertWaits(
        new PlanBench(4, 4).Run(2, until: 600).Run(2, until: 500, worker: 1), (2, 0), (4, 500), (5, null));

    [Fact]
    public void What_waits_takes_its_cores_first() => AssertWaits(
        new PlanBench(4).Run(4, until: 10).Submit(4, 60).Submit(2, 5), (1, 70), (2, 70), (3, 75), (4, 75));

    [Fact]
    public void Work_that_no_worker_is_large_enough_for_is_left_out()
    {
        var bench = new PlanBench(4).Run(4, until: 10).Submit(5, 60);

        Assert.Equal([null], bench.ListStarts());
        AssertWaits(bench, (4, 10));
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(15, 40)]
    public void A_new_job_waits_for_the_peak_of_a_started_one_unless_it_ends_before(int seconds, int wait)
    {
        var report = new PlanBench(4).Submit(Chain((1, 10), (4, 30))).Report();

        Assert.Equal(new CoreEstimate(Seconds(wait)), report.Estimate(Chain((2, seconds)), 0, default));
    }

    [Fact]
    public void The_wait_in_the_middle_of_a_new_job_is_told_apart()
    {
        var report = new PlanBench(4).Run(2, until: 60).Report();

        Assert.Equal(
            new CoreEstimate(Duration.Zero) { Later = Seconds(50) },
            report.Estimate(Chain((1, 10), (4, 30)), 0, default));
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(60, 0)]
    public void The_forecast_gives_cores_to_an_offer_only_if_its_other_datacenters_are_ready(
        int othersAt, int nextAt)
    {
        var bench = new PlanBench(2).Submit(Chain((2, 10)), othersAt).Submit(Chain((2, 10)), othersAt: 0);

        Assert.Equal([0, nextAt], bench.ListStarts());
    }

    [Fact]
    public void Work_that_waits_for_longer_than_can_be_told_does_not_overflow()
    {
        var bench = new PlanBench(1);
        for (var i = 0; i < 5000; i++) bench.Submit(cores: 1, seconds: 2_592_000);

        var told = bench.Report().Estimate(Chain((1, 1)), 0, default);

        Assert.Equal(CapacityLimits.WaitMax, told!.Value.Total);
    }

    [Fact]
    public void A_gate_tells_a_job_the_wait_that_the_manager_then_tells_it() =>
        Gen.Select(Gen.Int[1, 2], Gen.Int[1, 4], Gen.Int[1, 60], Spread).Array[1, 12].Sample(jobs =>
        {
            var bench = new PlanBench(4, 6).Run(3, until: 20).Run(5, until: 45, worker: 1);
            foreach (var job in jobs[..^1]) bench.Submit(job);

            var told = bench.Report().Estimate(jobs[^1], 0, default);

            // A step tells only when the first of its booked cores are needed, so a gate can miss a gap.
            Assert.True(told!.Value.Start >= Seconds(bench.Submit(jobs[^1]).ListStarts()[^1]!.Value));
        });

    /// <summary>For a job that is too long for any gap.</summary>
    private static void AssertWaits(PlanBench bench, params (int Cores, int? Wait)[] waits)
    {
        var report = bench.Report();
        Assert.Equal(
            waits.Select(one => one.Wait is { } wait ? new CoreEstimate(Seconds(wait)) : (CoreEstimate?)null),
            waits.Select(one => report.Estimate(Chain((one.Cores, 1000)), 0, default)));
    }
}
