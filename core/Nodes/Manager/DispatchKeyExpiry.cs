using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Lets the datacenter forget the keys of jobs that ended long ago.</summary>
[Fingerprinted]
internal sealed partial class DispatchKeyExpiry(DispatchContext context)
{
    // A datacenter has one ledger.
    [NotInFingerprint("a setting")]
    private readonly KeyRetention _retention = context.Config.Idempotency.RetentionOf(groups: 1);
    private bool _isProposed;
    private long _evictedTold = context.Ledger.Keys.EvictedEarly;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>Jobs may have ended: sets the time for the next look at the keys.</summary>
    public void Follow()
    {
        var keys = context.Ledger.Keys;
        if (keys.EndedCount == 0) return;
        var interval = context.Config.Idempotency.CleanupInterval;
        // With too many keys, do not wait for the next interval.
        if (_retention.IsExceededBy(keys.EndedCount))
            interval = interval < context.Config.ResendInterval ? interval : context.Config.ResendInterval;
        NextDeadline = Instant.Sooner(NextDeadline, context.Now + interval);
    }

    /// <summary>Proposes the expiry of old keys, if it is time to look at them.</summary>
    public void ExpireDue()
    {
        if (NextDeadline > context.Now) return;
        NextDeadline = Instant.Never;
        var isDue = context.Ledger.Keys.IsExpiryDue(_retention, context.Stamp());
        if (isDue && !_isProposed) _isProposed = context.Propose(new DispatchCommand.KeysExpired(_retention));
        Follow();
    }

    public void OnKeysExpired()
    {
        _isProposed = false;
        var evicted = context.Ledger.Keys.EvictedEarly - _evictedTold;
        _evictedTold += evicted;
        if (evicted > 0)
            context.Tell(new TelemetryEvent.KeysEvicted(ManagerNode.DispatchGroup, evicted, Forgotten: 0));
        Follow();
    }
}
