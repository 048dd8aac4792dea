using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate;

/// <summary>Judges the ended jobs of the groups that this gate leads, and stores their verdicts.</summary>
[Fingerprinted]
internal sealed partial class GateVerdicts(
    GateConfig config, JobLedger jobs, NodeReplicas replicas, BrokenJobs broken)
{
    private readonly DeadlineQueue<JobId> _judgeAt = new();
    private readonly SortedKeys<JobId> _proposed = [];

    public int Proposed => _proposed.Count;

    public Instant NextDeadline => _judgeAt.NextDeadline;

    /// <summary>Goes on with the jobs that the group's earlier leader has not judged.</summary>
    public void Lead(int group, Instant now)
    {
        foreach (var job in jobs.In(group)) Follow(job, now);
    }

    public void Leave(int group) => _proposed.RemoveWhere(job => job.Group == group);

    /// <summary>An entry has changed a job of a group that this gate leads.</summary>
    public void Follow(LedgerJob job, Instant now)
    {
        if (job.AwaitsVerdict) _judgeAt.Set(job.Id, now);
    }

    public void OnCommitted(JobId id, Instant now)
    {
        _proposed.Remove(id);
        // A late result may have come before the entry.
        if (jobs.TryGet(id, out var job)) Follow(job, now);
    }

    public void FireDue(Turn turn)
    {
        while (_judgeAt.TryPop(turn.Now, out var id))
        {
            if (!replicas.Leads(id.Group) || _proposed.Contains(id)) continue;
            if (jobs.TryGet(id, out var job) && job.AwaitsVerdict) JobScope.Run(id, () => Propose(job, turn));
        }
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_proposed.All(job => replicas.Leads(job.Group)));
        foreach (var job in replicas.Led.SelectMany(jobs.In).Where(job => job.AwaitsVerdict))
            Invariant.Holds(_proposed.Contains(job.Id) || _judgeAt.TryGet(job.Id, out _));
    }

    private void Propose(LedgerJob job, Turn turn)
    {
        // Judging may be what has stopped a node.
        var verdict = broken.Has(job) && !job.IsBroken ? null : job.Judge();
        var judged = new JobCommand.JobJudged(job.Id, job.ChangedOp, verdict);
        if (replicas.Propose(job.Id.Group, JobCommandCodec.Encode(judged), turn)) _proposed.Add(job.Id);
        else _judgeAt.Set(job.Id, turn.Now + config.ResendInterval);
    }
}
