using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Studies.Crowds;

namespace Hyperscale.Det.Tests.Sim.Studies.Crowds;

[Slow]
public sealed class CrowdTests
{
    private static readonly PlanDatacenter A = new("dc-a", 1, [4]);
    private static readonly PlanDatacenter B = new("dc-b", 1, [2, 2]);

    [Fact]
    public void The_ideal_scheduler_lets_only_jobs_pass_that_do_not_delay_the_oldest() => Assert.Equal(
        [0, 10, 15, 0], StartsOf([A], Job(2, 10), Job(4, 5), Job(2, 11), Job(2, 10)));

    [Fact]
    public void The_ideal_scheduler_gives_a_long_job_the_cores_that_the_oldest_does_not_need() =>
        Assert.Equal([0, 10, 0, 15], StartsOf([A], Job(2, 10), Job(3, 5), Job(1, 60), Job(1, 60)));

    [Fact]
    public void The_ideal_scheduler_keeps_to_datacenters_and_workers() => Assert.Equal(
        [0, 10, 15, 20],
        StartsOf(
            [A, B],
            Job(2, 10, parts: 2),
            Job(2, 5, slots: 2),
            Job(1, 20, parts: 2) with { Only = [B.Name] },
            Job(4, 30) with { SubmittedAt = Instant.Zero + Duration.FromSeconds(20) }));

    [Fact]
    public void Figures_count_idle_cores_and_waits()
    {
        var figures = new CrowdFigures(IdealScheduler.Run([A], [Job(2, 10), Job(4, 10)]), cores: 4);

        Assert.Equal(0.75, figures.Utilisation);
        Assert.Equal(Duration.Zero, figures.WaitOf(50));
        Assert.Equal(Duration.FromSeconds(10), figures.WaitOf(95));
    }

    [Theory]
    [InlineData(2, 10, 1)]
    [InlineData(3, 10, 0)]
    [InlineData(2, 11, 0)]
    public void A_job_was_passed_only_if_it_could_have_run_in_place_of_a_younger_one(
        int cores, int seconds, int passed)
    {
        var (older, younger) = (Job(cores, seconds), Job(2, 10) with { SubmittedAt = At(5) });

        var figures = new CrowdFigures([new(older, At(20), At(30)), new(younger, At(5), At(15))], cores: 4);

        Assert.Equal(passed, figures.CountPassed());

        static Instant At(int second) => Instant.Zero + Duration.FromSeconds(second);
    }

    [Fact]
    public void Most_jobs_of_a_crowd_wait_about_as_long_as_gates_and_users_are_told()
    {
        var waits = CrowdRun.Of(CrowdPlan.Of(seed: 1, jobs: 250, Duration.FromSeconds(5))).Waits;

        Assert.InRange(waits.OfManagers.Order().ElementAt(waits.OfManagers.Count / 2), 0.8, 1.25);
        Assert.InRange(waits.OfGates.Order().ElementAt(waits.OfGates.Count / 2), 0.5, 2);
    }

    [Fact]
    public async Task The_command_compares_the_real_nodes_with_the_ideal_scheduler()
    {
        var (exitCode, output) = await SimCall.Run("crowd", "--count", "20", "--seconds", "1");

        Assert.Equal(0, exitCode);
        Assert.Contains("20 jobs on 100 cores", output, StringComparison.Ordinal);
        Assert.Matches(@"reach \d+\.\d% of the ideal utilisation", output);
    }

    private static IEnumerable<long> StartsOf(PlanDatacenter[] datacenters, params CrowdJob[] jobs)
    {
        var turns = IdealScheduler.Run(datacenters, jobs);
        return jobs.Select(job => turns.Single(turn => ReferenceEquals(turn.Job, job)))
            .Select(turn => (turn.StartedAt - Instant.Zero).Milliseconds / 1000);
    }

    private static CrowdJob Job(int cores, int seconds, int slots = 1, int parts = 1) => new(
        Instant.Zero, Only: [], cores,
        [.. Enumerable.Repeat(Enumerable.Repeat(Duration.FromSeconds(seconds), parts).ToList(), slots)]);
}
