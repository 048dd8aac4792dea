using Hyperscale.Det.Kernel;
using Hyperscale.Det.Membership;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate;

/// <content>What probes and metrics read of a gate.</content>
public sealed partial class GateNode : IServingNode
{
    /// <summary>Jobs that wait for their start, in the groups that this gate leads.</summary>
    public int WaitingJobs => LedGroups.SelectMany(Ledger.In).Count(job => job.State == JobState.Accepted);

    /// <inheritdoc/>
    public string? WhyNotReady(Instant now) =>
        (Replicas.Count > 0 ? _replicas.WhyNoQuorum(now) : WhyAlone) is { } why
            ? $"{Id} reaches no quorum: {why}"
            : null;

    // A gate that keeps no group only forwards, and gets no heartbeats of replicas.
    private string? WhyAlone
    {
        get
        {
            var keepers = _topology.ReplicasOfGroup(0);
            var alive = Membership.Others.Where(other => other.State == MemberState.Alive);
            var silent = keepers.Except(alive.Select(other => other.Node)).ToList();
            return silent.Count * 2 < keepers.Count ? null : $"no answer from {string.Join(", ", silent)}";
        }
    }
}
