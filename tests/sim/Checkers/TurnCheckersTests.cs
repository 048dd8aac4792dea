using Hyperscale.Det.Sim.Checkers.Turns;
using static Hyperscale.Det.Tests.Sim.Checkers.TurnBench;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>The checkers of who gets cores when notice a wrong scheduler, and accept a right one.</summary>
public sealed class TurnCheckersTests
{
    [Fact]
    public void A_job_that_ends_before_kept_cores_are_needed_must_get_them()
    {
        var bench = Keeping(busyInA: 1, keeperCores: 4);
        bench.Submit(cores: 1, seconds: 10, A);

        bench.Breaks("fit on free cores in dc-a", () => bench.Pass(seconds: 8));
    }

    [Fact]
    public void A_job_that_would_delay_the_first_one_may_wait_beside_kept_cores()
    {
        var bench = Keeping(busyInA: 1, keeperCores: 4);
        bench.Submit(cores: 1, seconds: 60, A);

        bench.Pass(seconds: 30);
    }

    [Fact]
    public void The_first_job_keeps_no_more_cores_than_it_needs_and_the_second_keeps_none()
    {
        var bench = new TurnBench(new JobsStart());
        bench.Start(bench.Submit(cores: 4, seconds: 60, B));
        bench.Submit(cores: 2, seconds: 90, A, B);
        bench.Submit(cores: 4, seconds: 90, A);
        bench.Submit(cores: 2, seconds: 90, A);

        bench.Breaks("000-0000000004", () => bench.Pass(seconds: 8));
    }

    [Fact]
    public void A_short_job_must_get_cores_that_are_kept_for_a_job_that_waits_for_another_datacenter()
    {
        var bench = new TurnBench(new JobsStart());
        bench.Start(bench.Submit(cores: 4, seconds: 60, B));
        bench.Submit(cores: 4, seconds: 10, A, B);
        bench.Submit(cores: 1, seconds: 10, A);
        // The manager first has to learn when the other datacenter expects cores.
        bench.Pass(seconds: 10);

        bench.Breaks("000-0000000003", () => bench.Pass(seconds: 5));
    }

    [Fact]
    public void A_job_may_wait_while_the_free_cores_keep_going_to_others()
    {
        var bench = Keeping(busyInA: 2, keeperCores: 4);
        bench.Submit(cores: 2, seconds: 10, A);

        for (var i = 0; i < 5; i++)
        {
            bench.Start(bench.Submit(cores: 2, seconds: 0, A));
            bench.Pass(seconds: 4);
        }
    }

    [Fact]
    public void A_slot_that_goes_back_and_forth_between_full_datacenters_is_noticed()
    {
        var bench = new TurnBench(new FewMoves());
        var job = bench.Move(bench.Move(bench.Submit(cores: 1, seconds: 1, A), B), A);

        bench.Breaks("goes back and forth", () => bench.Move(job, B));
    }

    [Fact]
    public void A_slot_may_lose_four_races_for_freed_cores_but_not_five()
    {
        var bench = new TurnBench(new FewMoves());
        var job = bench.Submit(cores: 4, seconds: 1, A);
        foreach (var datacenter in (string[])[B, A, B, A, B])
        {
            bench.Move(job, datacenter);
            bench.Start(bench.Submit(cores: 4, seconds: 1, datacenter));
            bench.Pass(seconds: 2);
        }

        bench.Breaks("moved 5 times without starting", () => bench.Move(job, A));
    }

    [Fact]
    public void A_slot_that_moves_past_an_older_one_is_noticed()
    {
        var bench = MovedPast(olderCores: 2, olderSeconds: 10);

        bench.Breaks("still waits in dc-a", () => bench.Pass(seconds: 3));
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(2, 11)]
    public void A_slot_may_move_past_an_older_one_that_is_larger_or_longer(int cores, int seconds) =>
        MovedPast(cores, seconds).Pass(seconds: 3);

    [Theory]
    [InlineData(10, "later")]
    [InlineData(30, "earlier")]
    public void A_job_that_starts_far_from_its_promised_time_is_noticed(int promised, string words)
    {
        var bench = Promised(promised, (_, _) => { });

        bench.Breaks(words, bench.End);
    }

    [Fact]
    public void A_job_may_start_a_little_after_its_promised_time() => Promised(18, (_, _) => { }).End();

    [Fact]
    public void A_job_may_start_late_if_an_older_one_came_between() =>
        Promised(10, (bench, older) => bench.Move(older, A)).End();

    /// <summary>Work runs for a minute in both datacenters, and a job waits for it in dc-a.</summary>
    private static TurnBench Keeping(int busyInA, int keeperCores)
    {
        var bench = new TurnBench(new JobsStart());
        bench.Start(bench.Submit(busyInA, seconds: 60, A));
        bench.Start(bench.Submit(cores: 4, seconds: 60, B));
        bench.Submit(keeperCores, seconds: 10, A);
        return bench;
    }

    /// <summary>A job of 2 cores and 10 seconds has moved from dc-a, where an older one waits.</summary>
    private static TurnBench MovedPast(int olderCores, int olderSeconds)
    {
        var bench = new TurnBench(new OldestFirst());
        bench.Submit(olderCores, olderSeconds, A);
        bench.Pass(seconds: 6);
        bench.Start(bench.Move(bench.Submit(cores: 2, seconds: 10, A), B));
        return bench;
    }

    /// <summary>A job has started in dc-a 20 seconds after a promise. An older one waited in dc-b.</summary>
    private static TurnBench Promised(int seconds, Action<TurnBench, Job> meanwhile)
    {
        var bench = new TurnBench(new PromisedWait());
        var older = bench.Submit(cores: 4, seconds: 10, B);
        var job = bench.Promise(bench.Submit(cores: 4, seconds: 10, A), seconds);
        bench.Pass(seconds: 5);
        meanwhile(bench, older);
        bench.Pass(seconds: 15);
        bench.Start(job);
        return bench;
    }
}
