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
    public void Waiting_jobs_keep_no_cores_before_they_need_them()
    {
        var bench = Keeping(busyInA: 1, keeperCores: 4);
        bench.Submit(cores: 4, seconds: 90, A);
        bench.Submit(cores: 1, seconds: 10, A);

        bench.Breaks("000-0000000005", () => bench.Pass(seconds: 8));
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

    /// <summary>Work runs for a minute in both datacenters, and a job waits for it in dc-a.</summary>
    private static TurnBench Keeping(int busyInA, int keeperCores)
    {
        var bench = new TurnBench(new JobsStart());
        bench.Start(bench.Submit(busyInA, seconds: 60, A));
        bench.Start(bench.Submit(cores: 4, seconds: 60, B));
        bench.Submit(keeperCores, seconds: 10, A);
        return bench;
    }
}
