using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>The part of <see cref="GateKeys"/> that has the ledger forget old keys.</summary>
[Fingerprinted]
internal sealed partial class KeyExpiry(IKeyLedger ledger, IdempotencyConfig config)
{
    private static readonly Duration Soon = Duration.FromMilliseconds(1);

    // When to look at each group's keys, and the groups with an expiry that is proposed but not committed.
    private readonly DeadlineQueue<int> _lookAt = new();
    private readonly SortedKeys<int> _proposed = [];

    public int Proposed => _proposed.Count;

    public Instant NextDeadline => _lookAt.NextDeadline;

    // Must be equal on every replica of a group, or a new leader would change it.
    private KeyRetention Retention => config.RetentionOf(ledger.Groups);

    /// <summary>Sets when to look at the group's keys next: at an interval while some can expire, and soon if
    /// there are too many.</summary>
    public void Follow(int group, Instant now)
    {
        if (ledger.KeysOf(group) is not { } keys) return;
        if (Retention.IsExceededBy(keys.EndedCount) && !_proposed.Contains(group))
            _lookAt.Set(group, now + Soon);
        else if (keys.EndedCount + keys.TombstoneCount > 0 && !_lookAt.TryGet(group, out _))
            _lookAt.Set(group, now + config.CleanupInterval);
    }

    public void OnTick(Instant now, Outbox<KeyEffect> outbox)
    {
        while (_lookAt.TryPop(now, out var group))
        {
            if (!ledger.Leads(group)) continue;
            var isDue = ledger.KeysOf(group)?.IsExpiryDue(Retention, ledger.WallAt(now)) == true;
            if (isDue && _proposed.Add(group)) outbox.Emit(new KeyEffect.ProposeExpiry(group, Retention));
            Follow(group, now);
        }
    }

    /// <summary>The group's expiry is committed, or could not be proposed.</summary>
    public void Conclude(int group, Instant now)
    {
        _proposed.Remove(group);
        Follow(group, now);
    }

    public void OnLeadLost(int group)
    {
        _lookAt.Remove(group);
        _proposed.Remove(group);
    }

    public void CheckInvariants() => Invariant.Holds(_proposed.All(ledger.Leads));
}
