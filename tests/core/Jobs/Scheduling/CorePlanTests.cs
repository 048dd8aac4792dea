using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using static Hyperscale.Det.Tests.Core.Jobs.Scheduling.PlanBench;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

public sealed class CorePlanTests
{
    private static readonly Gen<JobNeeds> AnyJob =
        Gen.Select(Gen.Int[1, 2], Gen.Int[1, 4], Gen.Int[1, 60], Spread);

    [Theory]
    [InlineData(59, true)]
    [InlineData(61, false)]
    public void Later_work_may_use_booked_cores_if_it_ends_before_they_are_needed(int seconds, bool starts)
    {
        var bench = BesideAMinute(4).Submit(cores: 4, seconds: 10).Submit(cores: 2, seconds);

        Assert.Equal(starts ? [2] : [], bench.ListHolds());
        Assert.Equal(At(60), bench.Plan.FirstAt);
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(11, false)]
    public void A_later_job_runs_beside_a_warm_up_only_if_it_ends_before_the_peak(int seconds, bool starts)
    {
        var bench = new PlanBench(4).Submit(Chain((1, 10), (4, 30))).Submit(cores: 2, seconds);

        Assert.Equal(starts ? [1, 2] : [1], bench.ListHolds());
    }

    [Fact]
    public void A_peak_on_several_workers_books_cores_on_each()
    {
        var job = new JobNeeds(WorkflowParts.Spread([Step(1, 10), Step(2, 30, 0)], [1, 2]));

        var bench =
            new PlanBench(2, 2).Submit(job).Submit(cores: 1, seconds: 20).Submit(cores: 2, seconds: 5);

        Assert.Equal([1, 3], bench.ListHolds());
    }

    [Fact]
    public void A_chain_books_the_cores_that_it_has_and_leaves_other_workers_to_long_jobs()
    {
        var bench = new PlanBench(2, 2).Submit(Chain((2, 10), (2, 10))).Submit(cores: 2, seconds: 600);

        Assert.Equal([1, 2], bench.ListHolds());
    }

    [Fact]
    public void A_job_that_takes_its_own_booked_cores_books_again_and_leaves_the_gap_to_others()
    {
        var job = new JobNeeds([Step(2, 1), Step(3, 2), Step(1, 30)]);
        var bench = new PlanBench(3).Submit(job);
        LaterWork[] later = [Ready(1), Ready(2)];
        RunningWork first = new(0, Worker1, new CoreUse(2, At(1)));
        bench.Set(Slot(1), job, [first], later.Select(work => work with { IsReady = false }));
        bench.Schedule();
        bench.Set(Slot(1), job, [first], later);
        Assert.Equal(2, Assert.Single(bench.Schedule<PlanEffect.Start>()).Seats[0].Need.Workflow);

        Assert.Equal([1], bench.Submit(cores: 2, seconds: 5).ListStarts());

        LaterWork Ready(int workflow) => new([job.All[workflow]], At(0)) { IsReady = true };
    }

    [Theory]
    [InlineData(19, true)]
    [InlineData(21, false)]
    public void A_pause_is_a_gap_for_other_jobs(int seconds, bool fits)
    {
        var job = new JobNeeds([Step(4, 10), Step(4, 10, 0) with { Pause = Seconds(20) }]);

        var bench = new PlanBench(4).Submit(job).Submit(cores: 4, seconds);

        Assert.Equal([0, fits ? 10 : 40], bench.ListStarts());
    }

    [Theory]
    [InlineData(40, true)]
    [InlineData(60, false)]
    public void A_job_passes_the_first_only_if_its_later_workflows_end_in_time(int seconds, bool starts)
    {
        var bench = BesideAMinute(4).Submit(cores: 4, seconds: 10).Submit(Chain((1, 10), (2, seconds)));

        Assert.Equal(starts ? [2] : [], bench.ListHolds());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_worker_that_comes_last_is_used_if_a_job_fits_in_no_other_way(bool isPressed)
    {
        var free = new FreeCores([new(Worker1, 4, isPressed), new(Worker2, 2)]);

        Assert.True(free.Fits([new(2) { Avoids = isPressed ? [] : [Worker1] }, new(1, Workers: 2)]));
    }

    [Fact]
    public void Work_beside_the_cores_of_a_worker_frees_none_of_them()
    {
        var bench = new PlanBench(1).Run(1, until: 1).Run(1, until: 25).Submit(cores: 1, seconds: 10);

        Assert.Equal([25], bench.ListStarts());
    }

    [Fact]
    public void Long_work_gets_the_cores_that_the_first_does_not_need() =>
        Assert.Equal([2], BesideAMinute(5).Submit(4, 10).Submit(1, 600).Submit(1, 600).ListHolds());

    [Fact]
    public void Work_behind_thousands_that_do_not_fit_starts()
    {
        var bench = BesideAMinute(4);
        for (var i = 0; i < 5000; i++) bench.Submit(cores: 4, seconds: 10);

        Assert.Equal([5001], bench.Submit(cores: 1, seconds: 1).ListHolds());
    }

    [Fact]
    public void Work_that_runs_too_long_lets_no_more_work_pass()
    {
        var bench = new PlanBench(4).Submit(cores: 2, seconds: 60).Submit(cores: 4, seconds: 10);
        bench.Schedule();

        bench.Set(Slot(1), Chain((2, 60)), [new(0, Worker1, new CoreUse(2, At(140)))], []);

        Assert.Empty(bench.Submit(cores: 1, seconds: 5).ListHolds(at: 100));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(60, 2)]
    public void An_offer_blocks_later_slots_only_if_its_other_datacenters_are_ready(int othersAt, long job)
    {
        var bench = BesideAMinute(4).Submit(Chain((2, 10)), othersAt).Submit(Chain((2, 10)), othersAt: 0);

        Assert.Equal(job, Assert.Single(bench.Schedule<PlanEffect.Offer>()).Slot.Job.Op);
    }

    [Theory]
    [InlineData(59, true)]
    [InlineData(61, false)]
    public void A_waiting_slot_books_nothing_for_the_time_before_its_start(int seconds, bool passes)
    {
        // These never fit together, so the slot begins with one, and the other depends on none.
        JobNeeds pair = new([Step(4, 10), Step(4, 10)]);

        var bench = new PlanBench(4).Submit(pair, othersAt: 60).Submit(cores: 1, seconds);

        Assert.Equal(passes ? [2] : [], bench.ListHolds());
    }

    [Fact]
    public void A_booking_leaves_a_worker_that_takes_no_more_work()
    {
        var (bench, job) =
            (new PlanBench(4, 4).Run(2, until: 60).Run(3, until: 600, worker: 1), Chain((4, 10)));
        bench.Set(Slot(9), job, [], [new(job.All, IsReady: true)]);
        bench.Schedule();

        bench.SetWorkers([new(Worker2, 4)]);

        Assert.Empty(bench.Submit(cores: 1, seconds: 1000).ListHolds());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_booking_outlasts_the_loss_of_a_worker_until_its_workflow_is_ready(bool isReady)
    {
        var job = new JobNeeds(WorkflowParts.Spread([Step(1, 10), Step(2, 30, 0)], [1, 2]));
        var bench = new PlanBench(2, 2).Submit(job).Submit(cores: 1, seconds: 600);
        bench.Schedule();

        bench.SetWorkers([new(Worker1, 2)]);
        if (isReady) bench.Set(Slot(), job, [], [new([job.Whole[1]], IsReady: true)]);

        Assert.Equal(isReady ? [2] : [], bench.ListHolds(at: 9));
    }

    [Fact]
    public void The_first_expects_no_cores_of_a_worker_that_has_gone()
    {
        var bench = new PlanBench(4, 4).Run(2, until: 60).Run(4, until: 600, worker: 1).Submit(4, 10);
        bench.Schedule();

        bench.SetWorkers([new(Worker2, 4)]);
        bench.Schedule();

        Assert.NotEqual(At(60), bench.Plan.FirstAt);
    }

    [Fact]
    public void Few_slots_get_an_offer_while_their_other_datacenters_are_busy()
    {
        var bench = new PlanBench(4);
        for (var i = 0; i < 400; i++) bench.Submit(Chain((1, 10)), othersAt: 600);

        Assert.Equal(CorePlan.EarlyOffersMax, bench.Schedule<PlanEffect.Offer>().Count);
    }

    [Fact]
    public void Parts_that_are_tried_again_together_get_different_workers()
    {
        var (bench, job) = (new PlanBench(4, 1), Spread(workers: 2, cores: 1, seconds: 10));

        bench.Set(
            Slot(), job, [],
            job.All.Select(need => new LaterWork([need with { Workers = 1 }], IsReady: true)));

        Assert.Equal(
            [Worker1, Worker2], bench.Schedule<PlanEffect.Start>().Select(start => start.Seats[0].Worker));
    }

    [Fact]
    public void Later_work_never_delays_the_first() =>
        Gen.Select(AnyJob.Array[1, 30], Gen.Int[1, 4], Gen.Int[3, 6]).Sample((jobs, used1, used2) =>
        {
            var bench = new PlanBench(4, 6).Run(used1, until: 20).Run(used2, until: 45, worker: 1);
            foreach (var job in jobs) bench.Submit(job);

            var starts = bench.ListStarts();

            Assert.DoesNotContain(null, starts);
            var atOnce = starts.Index().Where(one => one.Item == 0).Select(one => one.Index + 1L);
            Assert.Equal(atOnce, bench.ListHolds());
            if (bench.Plan.First is { } first)
                Assert.Equal(bench.Plan.FirstAt, At((int)starts[first.Key.Job.Op - 1]!));
        });

    [Theory]
    [InlineData(119, true)]
    [InlineData(121, false)]
    public void A_later_job_does_not_delay_the_second_waiting_one(int seconds, bool passes)
    {
        var bench = new PlanBench(2, 2).Run(2, until: 3600).Run(1, until: 120, worker: 1);

        bench.Submit(Spread(workers: 2, cores: 2, seconds: 60)).Submit(cores: 2, seconds: 2);

        Assert.Equal(passes ? [3] : [], bench.Submit(cores: 1, seconds).ListHolds());
        Assert.Equal(At(120) - At(0), bench.Plan.DescribeRoom(At(0)).NeededIn + Seconds(passes ? 120 : 0));
    }

    [Theory]
    [InlineData(CorePlan.BookedMax - 1, false)]
    [InlineData(CorePlan.BookedMax, true)]
    public void Only_the_first_waiting_jobs_book_cores(int ahead, bool passes)
    {
        var bench = new PlanBench(2, 2).Run(2, until: 3600).Run(1, until: 120, worker: 1);
        for (var i = 0; i < ahead; i++) bench.Submit(Spread(workers: 2, cores: 2, seconds: 60));

        bench.Submit(cores: 2, seconds: 2).Submit(cores: 1, seconds: 600);

        Assert.Equal(passes ? [ahead + 2] : [], bench.ListHolds());
    }

    [Fact]
    public void An_offer_delays_no_earlier_job_either()
    {
        var bench = new PlanBench(2, 2).Run(2, until: 3600).Run(1, until: 120, worker: 1);
        bench.Submit(Spread(workers: 2, cores: 2, seconds: 60)).Submit(cores: 2, seconds: 2);

        Assert.Empty(bench.Submit(Chain((1, 600)), othersAt: 0).Schedule<PlanEffect.Offer>());
    }

    [Fact]
    public void Only_an_input_that_may_free_cores_calls_for_a_new_plan()
    {
        var (bench, job) = (new PlanBench(4).Submit(cores: 2, seconds: 60), Chain((2, 60)));
        bench.Schedule();

        Assert.Equal(PlanVerdict.Settled, bench.Set(Slot(1), job, [new(0, Worker1, new(2, At(90)))], []));
        Assert.Equal(PlanVerdict.Settled, bench.When(new PlanInput.Left(Slot(7))));
        Assert.Equal(PlanVerdict.Settled, bench.When(new PlanInput.Tick()));
        Assert.Equal(PlanVerdict.Due, bench.Set(Slot(1), job, [], []));
        Assert.Equal(At(0), bench.Plan.NextDeadline);
        Assert.Equal(PlanVerdict.Planned, bench.When(new PlanInput.Tick()));
    }

    /// <summary>One worker on which 2 cores are in use for a minute.</summary>
    private static PlanBench BesideAMinute(int cores) => new PlanBench(cores).Run(2, until: 60);
}
