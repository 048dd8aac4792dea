using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Lets a datacenter forget the keys of jobs that ended long ago (AD-40).</summary>
/// <remarks>The leader decides nothing about a reservation. The entry that reserves a slot asks
/// <see cref="ManagerIdempotencyLedger.CheckOrReserve"/>, so every manager comes to the same
/// answer.</remarks>
/// <param name="keys">It is only read.</param>
/// <param name="soon">How long too many keys may stay.</param>
[Fingerprinted]
public sealed partial class ManagerKeys(
    ManagerIdempotencyLedger keys, IdempotencyConfig config, Duration soon)
    : IMachine<ManagerKeyInput, ManagerKeyEffect, ManagerKeyVerdict>
{
    private bool _isProposed;
    private long _evictedTold;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    // A datacenter has one ledger.
    private KeyRetention Retention => config.RetentionOf(groups: 1);

    public ManagerKeyVerdict Step(ManagerKeyInput input, Instant now, Outbox<ManagerKeyEffect> outbox)
    {
        switch (input)
        {
            case ManagerKeyInput.LeadWon: _evictedTold = keys.EvictedEarly; break;
            case ManagerKeyInput.SlotReleased: break;
            case ManagerKeyInput.ExpiryCommitted: OnExpiryCommitted(outbox); break;
            case ManagerKeyInput.NotProposed: _isProposed = false; break;
            case ManagerKeyInput.Tick tick: OnTick(tick.Wall, now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        PlanNextLook(now);
        return ManagerKeyVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_evictedTold == keys.EvictedEarly);
        // No key stays for ever.
        Invariant.Holds(keys.EndedCount == 0 || NextDeadline != Instant.Never);
    }

    private void OnExpiryCommitted(Outbox<ManagerKeyEffect> outbox)
    {
        var evicted = keys.EvictedEarly - _evictedTold;
        (_isProposed, _evictedTold) = (false, keys.EvictedEarly);
        if (evicted > 0) outbox.Emit(new ManagerKeyEffect.TellEvicted(evicted));
    }

    private void OnTick(WallTime wall, Instant now, Outbox<ManagerKeyEffect> outbox)
    {
        if (NextDeadline > now) return;
        NextDeadline = Instant.Never;
        if (_isProposed || !keys.IsExpiryDue(Retention, wall)) return;

        _isProposed = true;
        outbox.Emit(new ManagerKeyEffect.ProposeExpiry(Retention));
    }

    private void PlanNextLook(Instant now)
    {
        if (keys.EndedCount == 0) return;
        var interval = Retention.IsExceededBy(keys.EndedCount)
            ? Duration.Shorter(config.CleanupInterval, soon)
            : config.CleanupInterval;
        NextDeadline = Instant.Sooner(NextDeadline, now + interval);
    }
}
