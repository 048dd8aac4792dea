using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Answers submissions with a key, so that each key makes at most one job (AD-40).</summary>
/// <remarks>The leader of the key's group looks the key up, and then answers, lets the caller wait, or
/// proposes the entry that takes the key. Other gates forward the submission, unless they have seen its
/// answer.</remarks>
/// <param name="waitersMax">How many callers may wait, for all keys together.</param>
[Fingerprinted]
public sealed partial class GateKeys(IKeyLedger ledger, IdempotencyConfig config, int waitersMax)
    : IMachine<KeyInput, KeyEffect, KeyVerdict>
{
    // Repeats come soon, and the ledger answers the others.
    private const int CachedMax = 10_000;

    private readonly GateIdempotencyCache<Caller> _cache =
        new(config with { MaxEntries = Math.Min(config.MaxEntries, CachedMax) }, waitersMax);

    private readonly KeyExpiry _expiry = new(ledger, config);

    // Jobs and refusals that are proposed and not committed. Their callers wait in the cache.
    private readonly ArrivalTable<JobId, IdempotencyKey> _reserving = new();
    private readonly SortedKeys<IdempotencyKey> _rejecting = [];

    [NotInFingerprint("empty between steps")]
    private readonly List<KeyWaiter<Caller>> _answered = [];

    public Instant NextDeadline => Instant.Sooner(_cache.NextDeadline, _expiry.NextDeadline);

    /// <summary>Callers who wait for a key.</summary>
    public int Waiters => _cache.WaiterCount;

    /// <summary>Jobs whose entry is not committed yet.</summary>
    public IEnumerable<JobId> ProposedJobs => _reserving.Keys;

    public int ProposedJobCount => _reserving.Count;

    /// <summary>All its entries that are not committed yet.</summary>
    public int Proposed => _reserving.Count + _rejecting.Count + _expiry.Proposed;

    /// <summary>Whether the key has an answer here, or waits for one.</summary>
    public bool Knows(IdempotencyKey key) => _cache.Knows(key);

    /// <summary>Whether the key waits for its answer here.</summary>
    public bool IsPending(IdempotencyKey key) => _cache.IsPending(key);

    /// <summary>False if a submission is forwarded whatever its payload is.</summary>
    public bool NeedsPayload(IdempotencyKey key) => ledger.Leads(ledger.GroupOf(key)) || Knows(key);

    public KeyVerdict Step(KeyInput input, Instant now, Outbox<KeyEffect> outbox)
    {
        switch (input)
        {
            case KeyInput.Submitted submitted: return OnSubmitted(submitted, now, outbox);
            case KeyInput.Checked ready: return OnChecked(ready, now);
            case KeyInput.NotProposed refused: OnNotProposed(refused); break;
            case KeyInput.EntryCommitted committed: OnEntryCommitted(committed, now, outbox); break;
            case KeyInput.JobChanged changed: OnJobChanged(changed.Key, now, outbox); break;
            case KeyInput.JobWithdrawn(var key, var why):
                Free(key, new KeyAnswer.Unavailable(why), outbox);
                break;
            case KeyInput.AnswerSeen seen:
                Settle(seen.Key, seen.Payload, seen.Job, seen.Reason, now, outbox);
                break;
            case KeyInput.ExpiryCommitted committed: _expiry.Conclude(committed.Group, now); break;
            case KeyInput.ExpiryNotProposed refused: _expiry.Conclude(refused.Group, now); break;
            case KeyInput.LeadWon won: _expiry.Follow(won.Group, now); break;
            case KeyInput.LeadLost lost: OnLeadLost(lost.Group, outbox); break;
            case KeyInput.Stopping: OnStopping(outbox); break;
            case KeyInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return KeyVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        _cache.CheckInvariants();
        _expiry.CheckInvariants();
        Invariant.Holds(_answered.Count == 0);
        // Only the group's leader has pending keys, and every proposed entry has a pending key.
        Invariant.Holds(_cache.PendingKeys.All(key => ledger.Leads(ledger.GroupOf(key))));
        Invariant.Holds(_reserving.Values.All(_cache.IsPending));
        Invariant.Holds(_rejecting.All(_cache.IsPending));
    }

    private KeyVerdict OnSubmitted(KeyInput.Submitted submitted, Instant now, Outbox<KeyEffect> outbox)
    {
        var (caller, key, payload, hasRoom) = submitted;
        var (group, found) = (ledger.GroupOf(key), _cache.Look(key, payload, caller, now, hasRoom));
        // Without the lease, another gate may have freed the pending key.
        if (found.Verdict == CacheVerdict.Reused && _cache.IsPending(key) && !ledger.HasLease(group, now))
            return KeyVerdict.Unsure;
        if (found.Verdict != CacheVerdict.Miss) return AnswerRepeat(submitted, found, outbox);
        if (!ledger.Leads(group)) return KeyVerdict.Misdirected;

        var known = Look(key);
        if (known.Entry is { } entry) return OnHeld(submitted, entry, now, outbox);
        return known.Standing == KeyStanding.Expired
            ? Refuse(caller, new KeyAnswer.Expired(known.Job), outbox)
            : KeyVerdict.Free;
    }

    /// <summary>The ledger has the key, and the cache does not.</summary>
    private KeyVerdict OnHeld(
        KeyInput.Submitted submitted, IdempotencyEntry entry, Instant now, Outbox<KeyEffect> outbox)
    {
        var (caller, key, payload, hasRoom) = submitted;
        var isPending = entry.Status == IdempotencyStatus.Pending;
        if (entry.Fingerprint != payload && isPending && !ledger.HasLease(ledger.GroupOf(key), now))
            return KeyVerdict.Unsure;
        if (entry.Fingerprint != payload)
            return Refuse(caller, new KeyAnswer.Reused(entry.Job, entry.Fingerprint, payload), outbox);
        if (isPending)
            return _cache.TryAdopt(key, payload)
                ? AnswerRepeat(submitted, _cache.Look(key, payload, caller, now, hasRoom), outbox)
                : KeyVerdict.Full;

        Settle(key, payload, entry.Job, entry.Answer, now, outbox);
        var verdict = entry.Job is null ? CacheVerdict.Rejected : CacheVerdict.Committed;
        return AnswerRepeat(submitted, new CacheFinding(verdict, payload, entry.Job, entry.Answer), outbox);
    }

    private KeyVerdict OnChecked(KeyInput.Checked ready, Instant now)
    {
        var (key, group) = (ready.Wanted.Key, ledger.GroupOf(ready.Wanted.Key));
        Invariant.Holds(ledger.Leads(group));
        Invariant.Holds(!_cache.Knows(key));
        if (!_cache.TryReserve(key, ready.Wanted.Fingerprint, ready.Caller, now)) return KeyVerdict.Full;

        if (ready.Job is { } job) _reserving.Add(job, key);
        else _rejecting.Add(key);
        return KeyVerdict.Reserved;
    }

    private void OnNotProposed(KeyInput.NotProposed refused)
    {
        Conclude(refused.Key, refused.Job);
        _cache.Withdraw(refused.Key, _answered);
        // This step found the key free, so only its own caller waits. The gate tells it why.
        Invariant.Holds(_answered.Count == 1);
        _answered.Clear();
    }

    private void OnEntryCommitted(KeyInput.EntryCommitted committed, Instant now, Outbox<KeyEffect> outbox)
    {
        var (key, payload, _) = committed.Wanted;
        Conclude(key, committed.Job);
        var known = Look(key);
        if (known.Entry is not { } entry) Free(key, new KeyAnswer.Expired(known.Job), outbox);
        else if (entry.Fingerprint != payload)
            Free(key, new KeyAnswer.Reused(entry.Job, entry.Fingerprint, payload), outbox);
        else if (entry.Status != IdempotencyStatus.Pending)
            Settle(key, payload, entry.Job, entry.Answer, now, outbox);
        if (committed.Job is null) _expiry.Follow(ledger.GroupOf(key), now);
    }

    private void OnJobChanged(IdempotencyKey key, Instant now, Outbox<KeyEffect> outbox)
    {
        if (Look(key).Entry is not { Status: not IdempotencyStatus.Pending } entry) return;
        if (_cache.IsPending(key)) Settle(key, entry.Fingerprint, entry.Job, entry.Answer, now, outbox);
        if (entry.Ended is not null) _expiry.Follow(ledger.GroupOf(key), now);
    }

    /// <summary>The next leader may commit what this one has proposed, or lose it.</summary>
    private void OnLeadLost(int group, Outbox<KeyEffect> outbox)
    {
        _expiry.OnLeadLost(group);
        foreach (var job in _reserving.Keys.Where(job => job.Group == group).ToList()) _reserving.Remove(job);
        _rejecting.RemoveWhere(key => ledger.GroupOf(key) == group);
        foreach (var key in _cache.PendingKeys.Where(key => ledger.GroupOf(key) == group).ToList())
            Free(key, new KeyAnswer.Unknown("the gate stopped leading the key's ledger group"), outbox);
    }

    private void OnStopping(Outbox<KeyEffect> outbox)
    {
        while (_cache.TryPopWaiter(Instant.Never, out var waiter))
            outbox.Emit(new KeyEffect.Answer(waiter.Caller, new KeyAnswer.Unknown("this gate is stopping")));
    }

    private void OnTick(Instant now, Outbox<KeyEffect> outbox)
    {
        _expiry.OnTick(now, outbox);
        while (_cache.TryPopWaiter(now, out var waiter))
            outbox.Emit(new KeyEffect.Answer(waiter.Caller, new KeyAnswer.Pending()));
    }

    /// <summary>Who waits in the cache gets no answer yet.</summary>
    private static KeyVerdict AnswerRepeat(
        KeyInput.Submitted submitted, CacheFinding found, Outbox<KeyEffect> outbox)
    {
        outbox.Emit(new KeyEffect.CountRepeat(found.Verdict));
        var answer = found.Verdict switch
        {
            CacheVerdict.Waiting => null,
            CacheVerdict.Pending => new KeyAnswer.Pending(),
            CacheVerdict.Reused => new KeyAnswer.Reused(found.Job, found.Fingerprint, submitted.Payload),
            CacheVerdict.Committed or CacheVerdict.Rejected =>
                AnswerOf(found.Job, found.Answer, isRepeat: true),
            CacheVerdict.Miss => throw new UnreachableException($"unhandled {found.Verdict}"),
        };
        if (answer is not null) outbox.Emit(new KeyEffect.Answer(submitted.Caller, answer));
        return answer is KeyAnswer.Reused ? KeyVerdict.Refused : KeyVerdict.Duplicate;
    }

    /// <summary>The key has its final answer. Everyone who waits for it gets that.</summary>
    private void Settle(
        IdempotencyKey key, PayloadFingerprint payload, JobId? job, string reason, Instant now,
        Outbox<KeyEffect> outbox)
    {
        _cache.Settle(key, payload, job, reason, now, _answered);
        foreach (var (caller, isFirst) in _answered)
            outbox.Emit(new KeyEffect.Answer(caller, AnswerOf(job, reason, isRepeat: !isFirst)));
        _answered.Clear();
    }

    /// <summary>The key is not pending here any more. Everyone who waits for it gets this answer.</summary>
    private void Free(IdempotencyKey key, KeyAnswer answer, Outbox<KeyEffect> outbox)
    {
        _cache.Withdraw(key, _answered);
        foreach (var (caller, _) in _answered) outbox.Emit(new KeyEffect.Answer(caller, answer));
        _answered.Clear();
    }

    private void Conclude(IdempotencyKey key, JobId? job)
    {
        if (job is { } id) Invariant.Holds(_reserving.Remove(id));
        else _rejecting.Remove(key);
    }

    private KeyFinding Look(IdempotencyKey key) => ledger.KeysOf(ledger.GroupOf(key))?.Look(key) ?? default;

    private static KeyAnswer AnswerOf(JobId? job, string reason, bool isRepeat) =>
        job is { } taken ? new KeyAnswer.Accepted(taken, isRepeat) : new KeyAnswer.Rejected(reason, isRepeat);

    private static KeyVerdict Refuse(Caller caller, KeyAnswer answer, Outbox<KeyEffect> outbox)
    {
        outbox.Emit(new KeyEffect.Answer(caller, answer));
        return KeyVerdict.Refused;
    }
}
