using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A submission without a key makes at most one job, even if the network repeats messages. Plans
/// give each submission a unique name.</summary>
public sealed class OneJobPerSubmission() : Checker("one-job-per-submission", CheckerViews.None)
{
    private readonly SortedMap<string, JobId> _jobOf = [];
    private SortedKeys<string>? _keyed;

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Jobs jobs) return;
        _keyed ??= new SortedKeys<string>(
            World.Plan.Operations.OfType<PlannedOperation.Submit>().Where(s => s.Key is not null)
                .SelectMany(submit => new[] { submit.Job.Name, submit.Job.Other.Name }));
        foreach (var job in jobs.List)
        {
            if (_keyed.Contains(job.Name)) continue;
            if (_jobOf.TryAdd(job.Name, job.Id)) continue;
            var first = _jobOf[job.Name];
            Require(first == job.Id, $"submission {job.Name} made {first} and {job.Id}");
        }
    }
}
