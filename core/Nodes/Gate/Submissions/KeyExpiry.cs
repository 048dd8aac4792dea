using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Has the ledger forget old keys of the groups that this gate leads.</summary>
[Fingerprinted]
internal sealed partial class KeyExpiry(
    Topology topology, IdempotencyConfig config, JobLedger jobs, NodeReplicas replicas)
{
    private static readonly Duration Soon = Duration.FromMilliseconds(1);

    // When to look at each group's keys, and the groups with an expiry that is proposed but not committed.
    private readonly DeadlineQueue<int> _lookAt = new();
    private readonly SortedKeys<int> _proposed = [];

    public int Proposed => _proposed.Count;

    public Instant NextDeadline => _lookAt.NextDeadline;

    // Must be equal on every replica of a group, or a new leader would change it.
    private KeyRetention Retention => config.RetentionOf(topology.LedgerGroups);

    /// <summary>Sets when to look at the group's keys next: at an interval while some can expire, and soon if
    /// there are too many.</summary>
    public void Follow(int group, Instant now)
    {
        if (jobs.KeysOf(group) is not { } keys) return;
        if (Retention.IsExceededBy(keys.EndedCount) && !_proposed.Contains(group))
            _lookAt.Set(group, now + Soon);
        else if (keys.EndedCount + keys.TombstoneCount > 0 && !_lookAt.TryGet(group, out _))
            _lookAt.Set(group, now + config.CleanupInterval);
    }

    public void FireDue(Turn turn)
    {
        while (_lookAt.TryPop(turn.Now, out var group)) OnDue(group, turn);
    }

    /// <summary>The group's expiry is committed.</summary>
    public void Conclude(int group) => _proposed.Remove(group);

    /// <summary>Another gate leads the group.</summary>
    public void Leave(int group)
    {
        _lookAt.Remove(group);
        _proposed.Remove(group);
    }

    public void CheckInvariants() => Invariant.Holds(_proposed.All(replicas.Leads));

    private void OnDue(int group, Turn turn)
    {
        if (!replicas.Leads(group)) return;
        var isDue = jobs.KeysOf(group)?.IsExpiryDue(Retention, replicas.Clock.At(turn.Now)) == true;
        if (isDue && !_proposed.Contains(group)
            && replicas.Propose(group, JobCommandCodec.Encode(new JobCommand.KeysExpired(Retention)), turn))
            _proposed.Add(group);
        Follow(group, turn.Now);
    }
}
