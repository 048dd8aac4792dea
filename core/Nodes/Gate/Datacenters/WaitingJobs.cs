using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>A job with a reserved slot that waits for cores.</summary>
internal sealed record WaitingJob(JobId Id, WallTime Submitted, JobSpec Spec, JobNeeds Needs);

/// <summary>Jobs that wait for cores, ordered by their submission.</summary>
[Fingerprinted]
internal sealed partial class WaitingJobs
{
    private readonly SortedMap<(WallTime Submitted, JobId Id), WaitingJob> _inOrder = [];
    [NotInFingerprint("follows from _inOrder")]
    private readonly SortedMap<JobId, WallTime> _submitted = [];

    public IReadOnlyCollection<WaitingJob> InOrder => _inOrder.Values;

    public void Add(WaitingJob job)
    {
        if (_submitted.TryAdd(job.Id, job.Submitted)) _inOrder.Add((job.Submitted, job.Id), job);
    }

    public void Remove(JobId job)
    {
        if (_submitted.Remove(job, out var submitted)) _inOrder.Remove((submitted, job));
    }
}
