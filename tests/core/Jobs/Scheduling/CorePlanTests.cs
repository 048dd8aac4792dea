using CsCheck;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

public sealed class CorePlanTests
{
    private static readonly Gen<(int Cores, int Workers, int Seconds)> Shape =
        Gen.Select(Gen.Int[1, 4], Gen.Int[1, 2], Gen.Int[1, 60]);

    [Theory]
    [InlineData(59, true)]
    [InlineData(61, false)]
    public void Later_work_may_use_kept_cores_if_it_ends_before_they_are_needed(int seconds, bool starts)
    {
        var plan = BesideAMinute(4, Ask(1, cores: 4, seconds: 10), Ask(2, cores: 2, seconds));

        Assert.Equal(At(60), plan.Kept!.At);
        Assert.Equal(starts ? [2] : [], JobsOf(plan));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_worker_that_comes_last_is_used_if_a_job_fits_in_no_other_way(bool isPressed)
    {
        var free = new FreeCores([new(Worker1, 4, 4, isPressed), new(Worker2, 2, 2)]);

        Assert.True(free.Fits([new(2) { Avoids = isPressed ? [] : [Worker1] }, new(1, Workers: 2)]));
    }

    [Fact]
    public void Work_beside_the_cores_of_a_worker_frees_none_of_them()
    {
        var free = new FreeCores([new(Worker1, 1, Free: 0) { Excess = 1 }]);
        var busy = new BusyCores([new(At(1), Worker1, 1), new(At(25), Worker1, 1)]);

        var plan = CorePlan.Schedule(free, busy, [Ask(1, cores: 1, seconds: 10)], null, At(0));

        Assert.Equal(At(25), plan.Kept!.At);
    }

    [Fact]
    public void Long_work_gets_the_cores_that_the_first_does_not_need()
    {
        var plan = BesideAMinute(5, Ask(1, cores: 4, 10), Ask(2, cores: 1, 600), Ask(3, cores: 1, 600));

        Assert.Equal([2], JobsOf(plan));
    }

    [Fact]
    public void Work_behind_thousands_that_do_not_fit_starts()
    {
        var large = Enumerable.Range(1, 5000).Select(job => Ask(job, cores: 4, seconds: 10));

        Assert.Equal([9999], JobsOf(BesideAMinute(4, [.. large, Ask(9999, cores: 1, seconds: 1)])));
    }

    [Fact]
    public void Work_that_runs_too_long_lets_no_more_work_pass()
    {
        CoreAsk[] queue = [Ask(1, cores: 4, seconds: 10), Ask(2, cores: 1, seconds: 5)];
        var kept = BesideAMinute(4, queue[0]).Kept;

        var plan = CorePlan.Schedule(
            new FreeCores([new(Worker1, 4, Free: 2)]), new BusyCores([new(At(140), Worker1, 2)]), queue, kept,
            At(100));

        Assert.Empty(plan.Grants);
    }

    [Theory]
    [InlineData(0, new long[] { 1 })]
    [InlineData(60, new long[] { 1, 2 })]
    public void An_offer_blocks_later_slots_only_if_its_other_datacenters_are_ready(int othersAt, long[] jobs)
    {
        var plan = BesideAMinute(
            4,
            Ask(1, cores: 2, seconds: 10) with { OthersAt = At(othersAt) },
            Ask(2, cores: 2, seconds: 10) with { OthersAt = At(0) });

        Assert.Equal(jobs, plan.Offers.Select(offer => offer.Ask.Key.Slot.Job.Op));
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(60, 0)]
    public void The_forecast_gives_cores_to_an_offer_only_if_its_other_datacenters_are_ready(
        int othersAt, int nextAt)
    {
        CoreAsk[] queue =
        [
            Ask(1, cores: 2, seconds: 10) with { OthersAt = At(othersAt) },
            Ask(2, cores: 2, seconds: 10) with { OthersAt = At(0) },
        ];

        var starts = CoreForecast.Of(new([new(Worker1, 2, 2)]), new([]), queue, null, At(0));

        Assert.Equal([At(0), At(nextAt)], queue.Select(ask => starts[ask.Key]));
    }

    [Fact]
    public void Parts_that_are_tried_again_together_get_different_workers()
    {
        var part = Ask(1, cores: 1, seconds: 10) with { PartOf = 0 };
        var free = new FreeCores([new(Worker1, 4, Free: 4), new(Worker2, 1, Free: 1)]);

        var plan = CorePlan.Schedule(
            free, new BusyCores([]), [part, part with { Key = part.Key with { Workflow = 1 } }], null, At(0));

        Assert.Equal([Worker1, Worker2], plan.Grants.Select(grant => grant.Seats[0].Worker));
    }

    [Fact]
    public void A_workflow_counts_as_long_as_the_chain_that_follows_it_without_a_pause()
    {
        var paused = Workflow("d", 1, 2) with { Pause = Seconds(1) };

        var needs = new JobNeeds([Workflow("a"), Workflow("b", 1, 0), Workflow("c", 1, 1), paused]);

        Assert.Equal(Seconds(30), Assert.Single(needs.First).Length);
    }

    [Fact]
    public void Later_work_never_delays_the_first_and_no_worker_gets_too_much() =>
        Gen.Select(Shape.Array[1, 30], Gen.Int[0, 4], Gen.Int[0, 3]).Sample((shapes, free1, free2) =>
        {
            CoreAsk[] queue = [.. shapes.Select((one, i) => Ask(i + 1, one.Cores, one.Seconds, one.Workers))];
            var plan = CorePlan.Schedule(Free(), Busy(), queue, null, At(0));
            Assert.True(Free().TryTake([.. plan.Grants.SelectMany(grant => grant.Seats)]));
            var starts = CoreForecast.Of(Free(), Busy(), queue, null, At(0));
            Assert.Equal(queue.Length, starts.Count);
            var first = starts.Where(one => one.Value == At(0)).Select(one => one.Key.Slot.Job.Op);
            Assert.Equal(JobsOf(plan), first);
            if (plan.Kept is { } kept) Assert.Equal(kept.At, starts[kept.For]);

            FreeCores Free() => new([new(Worker1, 4, free1), new(Worker2, 6, free2)]);
            BusyCores Busy() => new([new(At(20), Worker1, 4 - free1), new(At(45), Worker2, 6 - free2)]);
        });

    /// <summary>The plan for one worker on which 2 cores are in use for a minute.</summary>
    private static CorePlan BesideAMinute(int cores, params CoreAsk[] queue) => CorePlan.Schedule(
        new FreeCores([new(Worker1, cores, cores - 2)]), new BusyCores([new(At(60), Worker1, 2)]), queue,
        previous: null, At(0));

    private static CoreAsk Ask(long job, int cores, int seconds, int workers = 1) =>
        new(Attempt(job), [new CoreNeed(cores, workers) { Length = Seconds(seconds) }]);

    private static Instant At(int seconds) => Instant.Zero + Seconds(seconds);

    private static long[] JobsOf(CorePlan plan) => [.. plan.Grants.Select(one => one.Ask.Key.Slot.Job.Op)];
}
