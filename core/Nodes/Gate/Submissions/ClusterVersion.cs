using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Answers the only question about versions: is the upgrade of a ledger group over?</summary>
/// <remarks>The leader commits the answer when every gate of the group has told today's version. So the
/// answer survives restarts, also while a gate is down. Nodes do not go back to an older release.</remarks>
[Fingerprinted]
internal sealed partial class ClusterVersion(
    NodeId self, Topology topology, JobLedger jobs, NodeReplicas replicas)
{
    private readonly SortedKeys<NodeId> _upgraded = [self];
    private readonly SortedKeys<int> _proposed = [];
    private bool _isNewCluster;

    public int Proposed => _proposed.Count;

    /// <summary>A gate that was never heard counts as older, unless this release has made the cluster.
    /// </summary>
    public bool IsUpgradeOver(int group) =>
        _isNewCluster || topology.ReplicasOfGroup(group).All(_upgraded.Contains);

    public void Start(NodeInput.Started started) =>
        _isNewCluster = started.Recovered is { LastLsn: 0, NewLife: null };

    public void OnHeartbeat(NodeId gate, int minor, Turn turn)
    {
        if (minor >= ProtocolVersion.Current.Minor) _upgraded.Add(gate);
        else _isNewCluster = false;
        foreach (var group in replicas.Led) Raise(group, turn);
    }

    /// <summary>The group has a new state. Its entry also speaks for these gates in their other groups.
    /// </summary>
    public void Learn(int group)
    {
        if (IsCommitted(group)) _upgraded.UnionWith(topology.ReplicasOfGroup(group));
    }

    /// <summary>Proposes the entry if it is due. A group without entries has nothing to protect.</summary>
    public void Raise(int group, Turn turn)
    {
        if (IsCommitted(group) || _proposed.Contains(group)) return;
        if (jobs.AppliedOp(group) == 0 || !IsUpgradeOver(group)) return;

        var raised = new JobCommand.VersionRaised(ProtocolVersion.Current.Minor);
        if (replicas.Propose(group, JobCommandCodec.Encode(raised), turn)) _proposed.Add(group);
    }

    /// <summary>The group's entry is committed, or another gate leads the group.</summary>
    public void Forget(int group) => _proposed.Remove(group);

    private bool IsCommitted(int group) => jobs.VersionOf(group) >= ProtocolVersion.Current.Minor;
}
