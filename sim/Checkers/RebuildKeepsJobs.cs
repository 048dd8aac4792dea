using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>After a resize or a restore, each job that was accepted before is there under its key, and a
/// result that a client has seen stays. No attempt of a resized cluster runs again, and a restored one sends
/// no load for an open job until an operator resumes it.</summary>
/// <param name="old">The earlier cluster, which has stopped.</param>
/// <param name="keptUntil">What a client saw until then must be kept.</param>
internal sealed class RebuildKeepsJobs(World old, Instant keptUntil)
    : Checker(ClusterRebuild.Rule, CheckerViews.None)
{
    private readonly SortedKeys<JobId> _resumed = [];

    public IEnumerable<AcceptedJob> Kept =>
        old.Clients.Accepted.Values.Where(job => job.AcceptedAt <= keptUntil);

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.GetJob { Resumes: true } resume) _resumed.Add(resume.Job);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        var attempt = process.Attempt;
        if (old.Plan.Rebuild?.BackupAt is null)
            Require(old.Processes.Of(attempt).Count == 0, $"{attempt} has run before the resize");
        else if (Find(attempt.Slot.Job) is not null)
            Require(_resumed.Contains(attempt.Slot.Job), $"{attempt} starts, and nobody has resumed its job");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        switch (response)
        {
            case ClientResponse.NotFound missing:
                Require(Find(missing.Job) is null, $"{missing.Job} was accepted, and is not found");
                break;
            case ClientResponse.Accepted accepted when request is ClientRequest.SubmitJob submit:
                var before = Kept.FirstOrDefault(job => job.Spec.Name == submit.Spec.Name);
                Require(
                    before == Find(accepted.Job), $"{submit.Key} gave {before?.Id}, and now {accepted.Job}");
                break;
            case ClientResponse.Status { Job: var now } when Find(now.Id) is { Ended: { } then } job:
                if (job.EndedAt <= keptUntil) Compare(then, now);
                break;
            default: break;
        }
    }

    private static long? CountRequests(SlotStatus slot) =>
        slot.Outcome?.Workflows.Sum(one => one.Stats.Requests);

    private void Compare(JobStatus then, JobStatus now)
    {
        Require(now.State == then.State && now.Ended == then.Ended,
            $"{now.Id} was {then.State} at {then.Ended}, and is {now.State} at {now.Ended}");
        foreach (var slot in then.Slots.Where(slot => slot.Outcome is not null))
            Require(CountRequests(now.Slots[slot.Slot]) == CountRequests(slot),
                $"{now.Id} has other numbers now");
    }

    private AcceptedJob? Find(JobId id) => Kept.FirstOrDefault(job => job.Id == id);
}
