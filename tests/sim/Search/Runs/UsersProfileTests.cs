using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Worlds whose jobs wait for cores.</summary>
[Slow]
public sealed class UsersProfileTests
{
    [Fact]
    public void About_one_world_in_eight_has_a_crowd_of_all_shapes()
    {
        var crowds = Enumerable.Range(1, 80)
            .Select(seed => PlanGenerator.Generate((ulong)seed, Profile.Users))
            .Where(plan => JobsOf(plan).Count > 100).ToList();

        Assert.InRange(crowds.Count, 5, 15);
        Assert.Contains(crowds, plan => plan.Options.Gate.ResumedAtOnce == 1);
        var jobs = JobsOf(crowds[0]).Where(job => job.Name.StartsWith("crowd", StringComparison.Ordinal));
        Assert.Contains(jobs, job => job.Datacenters > 1);
        Assert.Contains(jobs, job => job.Only.Count > 0);
        Assert.Contains(jobs, job => job.Preferred.Count > 0);
        Assert.Contains(jobs, job => job.Workflows[0].Workers > 1);
    }

    [Fact]
    public void Short_jobs_use_a_datacenter_whose_first_job_waits_long_for_another()
    {
        var plan = PlanGenerator.Generate(174, Profile.Users);

        // A long job has the only core of dc-b, and the first job of dc-a needs that core too.
        Assert.Equal([[4, 4, 3], [1]], plan.Topology.Datacenters.Select(place => place.WorkerCores));
        Assert.Equal(2, JobsOf(plan).Count(job => job is { Name: "uneven" or "job-13", Datacenters: 2 }));
        Assert.Null(PlanRunner.Run(plan).Failure?.Message);
    }

    [Fact]
    public void A_seed_of_CI_has_a_job_that_fits_only_one_datacenter()
    {
        var plan = PlanGenerator.Generate(7000525, Profile.Harsh);

        Assert.Contains(JobsOf(plan), job => job is { Datacenters: 1, Only.Count: 0 }
            && plan.Topology.Datacenters.Count(place => place.Fits(job.ToSpec())) == 1);
        Assert.Contains(plan.Seed, AllProfiles.InCi.Single(set => set.Profile == plan.Profile).Seeds);
    }

    private static List<PlannedJob> JobsOf(Plan plan) =>
        [.. plan.Operations.OfType<PlannedOperation.Submit>().Select(submit => submit.Job)];
}
