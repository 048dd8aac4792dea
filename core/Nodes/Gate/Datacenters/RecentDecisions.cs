using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>The newest routing decisions of a gate, for explanations.</summary>
[Fingerprinted]
public sealed partial class RecentDecisions
{
    private const int CountMax = 1024;

    private readonly LaneTable<JobId, RoutingDecision> _decisions = new(lanes: 1);

    /// <summary>Drops the oldest one if there is no room.</summary>
    public void Remember(JobId job, RoutingDecision decision)
    {
        Forget(job);
        if (_decisions.Count == CountMax) _decisions.Remove(_decisions.OldestIn(0));
        _decisions.Add(job, decision, 0);
    }

    /// <summary>The gate lost the group's lead before the job was committed, so another job may get this
    /// id.</summary>
    public void Forget(JobId job)
    {
        if (_decisions.Find(job) is var known and >= 0) _decisions.Remove(known);
    }

    /// <summary>Null if this gate did not decide it since its start, or has dropped it.</summary>
    public RoutingDecision? Find(JobId job) =>
        _decisions.Find(job) is var slot and >= 0 ? _decisions.ValueAt(slot) : null;

    public void CheckInvariants()
    {
        _decisions.CheckInvariants();
        Invariant.Holds(_decisions.Count <= CountMax);
    }
}
