using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>A target refuses one datacenter for hours. Two works prove that. A third one wants to go there,
/// and may do so only as a trial, whichever gate gets it.</summary>
internal sealed class LastingRefusal(RouterWorld world, Rules rules)
{
    public const string Rule = "rare-trials";

    private static readonly Duration Between = Duration.FromMinutes(11);

    public void Judge()
    {
        var (bad, good) = (world.Datacenters[0], world.Datacenters[1]);
        bad.IsRefused = bad.WasSlower = true;
        foreach (var users in (int[])[1, 2])
        {
            foreach (var place in (ModelDatacenter[])[bad, good, bad])
                world.RunAlone(CreateJob(users, only: [place.Name]), Duration.Zero);
        }

        // The first trial is due after 30 minutes, the next after 60 more, and the third after 120 more.
        Expect(bad, jobs: 18, there: [3, 9]);
        bad.IsRefused = false;
        Expect(bad, jobs: 5, there: [2, 3, 4]);
    }

    private static JobSpec CreateJob(int users, string[] only)
    {
        var job = ModelJobs.JobOf(1, Duration.FromSeconds(1), slo: null, preferred: [], only).ToSpec();
        return job with { Workflows = [job.Workflows[0] with { Vus = users }] };
    }

    /// <param name="there">The numbers of the jobs that must run in the datacenter.</param>
    private void Expect(ModelDatacenter bad, int jobs, int[] there)
    {
        var job = CreateJob(users: 3, only: []) with { Baseline = [bad.Name] };
        var went = Enumerable.Range(0, jobs).Where(_ => world.RunAlone(job, Between) == bad).ToList();
        rules.Require(
            Rule, went.SequenceEqual(there),
            () => $"of jobs every {Between}, [{string.Join(", ", there)}] should go to {bad.Name}, "
                + $"and [{string.Join(", ", went)}] do");
    }
}
