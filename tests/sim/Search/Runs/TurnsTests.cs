using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Every job gets its turn: none waits beside free cores, and waiting fails none.</summary>
[Slow]
public sealed class TurnsTests
{
    private const int Cores = 4;

    private static readonly Duration Begin = Seconds(10);

    [Fact(Explicit = true)]
    public void Many_jobs_at_once_keep_two_equal_datacenters_busy_to_the_end()
    {
        var world = Run(PlanOf(jobs: 160, Seconds(2)));

        // 160 jobs of two seconds on eight cores take forty, and each start takes a few round trips.
        Assert.True(LastEndOf(world) <= Instant.Zero + Begin + Seconds(50), $"{LastEndOf(world)}");
        // Jobs move with each report of free cores, which one datacenter needs more often than the other.
        Assert.All(["dc-a", "dc-b"], datacenter => Assert.InRange(JobsOf(world, datacenter), 64, 96));
    }

    [Fact]
    public void Jobs_do_not_wait_for_a_datacenter_that_lost_its_workers()
    {
        var plan = PlanOf(jobs: 40, Seconds(4)).With(
            new PlannedFault.Crash(
                Begin + Seconds(2), "dc-a/worker-1", CrashPoint.Anywhere, CrashExtent.Process, Seconds(600)));

        var world = Run(plan with { FaultsEnd = Seconds(700) });

        // The other datacenter needs forty seconds for all of them; a lost worker is given up after twelve.
        // What ran on it was started there, and is tried again there.
        var inTime = world.Clients.Accepted.Values
            .Count(job => job.EndedAt <= Instant.Zero + Begin + Seconds(60));
        Assert.InRange(inTime, 40 - Cores, 40);
    }

    [Fact]
    public void A_submission_whose_datacenter_is_dead_is_answered_within_seconds()
    {
        var plan = PlanOf(jobs: 1, Seconds(2), preferred: ["dc-a"], key: "order-1").With(
            new PlannedFault.Crash(
                Begin - Seconds(1), "dc-a/manager-1", CrashPoint.Anywhere, CrashExtent.Process, Seconds(60)));

        var world = Run(plan with { FaultsEnd = Seconds(100) });

        var job = Assert.Single(world.Clients.Accepted.Values);
        Assert.True(job.AcceptedAt <= Instant.Zero + Begin + Seconds(5), $"{job.AcceptedAt}");
    }

    private static World Run(Plan plan)
    {
        var world = new World(plan, AllCheckers.Create());
        world.Run();
        Assert.All(world.Clients.Accepted.Values, job => Assert.Equal(JobState.Completed, job.Ended!.State));
        return world;
    }

    private static Instant LastEndOf(World world) =>
        world.Clients.Accepted.Values.Max(job => job.EndedAt)!;

    private static int JobsOf(World world, string datacenter) => world.Clients.Accepted.Values
        .Count(job => job.Ended!.Slots[0].Datacenter == datacenter);

    private static Plan PlanOf(
        int jobs, Duration length, IReadOnlyList<string>? preferred = null, string? key = null)
    {
        var job = new PlannedJob(
            "", Datacenters: 1, preferred ?? [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
            BestEffort: null,
            [new PlannedWorkflow(WorkflowKind.Exec, Cores: 1, length, Seconds(1), DependsOn: [])]);
        return CalmPlan.Smallest with
        {
            Topology = new PlanTopology(
                1, 1, [new PlanDatacenter("dc-a", 1, [Cores]), new PlanDatacenter("dc-b", 1, [Cores])],
                Clients: 1),
            FaultsEnd = Seconds(60),
            SettleWithin = Seconds(300),
            Operations =
            [
                .. Enumerable.Range(0, jobs).Select(i => new PlannedOperation.Submit(
                    Begin + Duration.FromMilliseconds(i), 0, job with { Name = $"job-{i}" }, Watches: true,
                    key)),
            ],
        };
    }

    private static Duration Seconds(long seconds) => Duration.FromSeconds(seconds);
}
