using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Heartbeats between nodes that share groups. They show who is silent, and who follows whom.
public sealed partial class LedgerReplicas
{
    /// <summary>Whether an earlier primary committed the entry, as far as a quorum knew when this node's view
    /// began.</summary>
    public bool WasCommittedBefore(int group, long op) => op <= _byGroup[group]!.CommittedBeforeView;

    private ReplicaVerdict OnHeartbeat(
        ReplicaInput.HeartbeatReceived heartbeat, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!_peers.Contains(heartbeat.From)) return ReplicaVerdict.NotMember;
        Hear(heartbeat.From, now, outbox);
        _peers.Promise(heartbeat.From, heartbeat.Lease, now);
        var isNews = _peers.Note(heartbeat.From, heartbeat.IsDiskFull, heartbeat.IsDraining);
        var isPassedOver = IsPassedOver(heartbeat.From);
        if (isNews || isPassedOver) Judge(heartbeat.From, now, outbox);
        if ((heartbeat.IsDiskFull || heartbeat.IsDraining) && !isPassedOver) _peers.Spare(heartbeat.From);
        List<FollowedView> following =
        [
            .. from replica in _replicas.Values
               where replica.Status == VsrStatus.Normal && replica.Primary == heartbeat.From
               select new FollowedView(
                   replica.Group, replica.View, replica.Commit, replica.MayHaveAskedToLeave || isPassedOver)
        ];
        outbox.Emit(new ReplicaEffect.AnswerHeartbeat(heartbeat.From, heartbeat.Sequence, following));
        return ReplicaVerdict.Accepted;
    }

    private ReplicaVerdict OnHeartbeatAnswered(
        ReplicaInput.HeartbeatAnswered answered, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!_peers.Contains(answered.From)) return ReplicaVerdict.NotMember;
        Hear(answered.From, now, outbox);
        var verdict = _peers.Support(answered.From, answered.Sequence, answered.Following, now);
        if (verdict != ReplicaVerdict.Accepted) return verdict;
        foreach (var followed in answered.Following)
        {
            if (_replicas.GetValueOrDefault(followed.Group)?.IsNews(answered.From, followed) == true)
                StepGroup(followed.Group, new VsrInput.Followed(answered.From, followed), now, outbox);
        }

        return verdict;
    }

    private void Hear(NodeId from, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (_peers.Hear(from, now) && !IsPassedOver(from)) Suspect(from, isSuspect: false, now, outbox);
    }

    private ReplicaVerdict OnSuspected(
        ReplicaInput.Suspected suspected, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!_peers.Contains(suspected.Node)) return ReplicaVerdict.NotMember;
        _peers.Judge(suspected.Node, suspected.IsSuspect);
        SuspectSilent(now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private ReplicaVerdict OnDisconnected(
        ReplicaInput.Disconnected lost, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (!_peers.Contains(lost.Node)) return ReplicaVerdict.NotMember;
        _peers.Disconnect(lost.Node, now);
        SuspectSilent(now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private void SuspectSilent(Instant now, Outbox<ReplicaEffect> outbox)
    {
        while (_peers.TrySuspect(now, out var silent)) Suspect(silent, isSuspect: true, now, outbox);
    }

    private void Suspect(NodeId node, bool isSuspect, Instant now, Outbox<ReplicaEffect> outbox)
    {
        foreach (var (group, members) in _members)
        {
            if (!members.Contains(node)) continue;
            StepGroup(group, new VsrInput.Suspected(node, isSuspect), now, outbox);
        }
    }
}
