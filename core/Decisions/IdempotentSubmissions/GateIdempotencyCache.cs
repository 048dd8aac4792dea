using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>What the cache knows about a submission.</summary>
public enum CacheVerdict : byte
{
    /// <summary>Nothing: ask the ledger.</summary>
    Miss,

    /// <summary>An earlier submission with the key has no answer yet. This one waits for it.</summary>
    Waiting,

    /// <summary>An earlier submission with the key has no answer yet, and this one cannot wait.</summary>
    Pending,

    /// <summary>The key was used for another payload.</summary>
    Reused,

    Committed,

    Rejected,
}

/// <param name="Fingerprint">Fingerprint of the submission that took the key; not valid for a miss.</param>
/// <param name="Job">Null while pending or if it was rejected.</param>
/// <param name="Answer">Why it was rejected.</param>
public readonly record struct CacheFinding(
    CacheVerdict Verdict, PayloadFingerprint Fingerprint, JobId? Job, string Answer);

/// <summary>A caller that waits for the answer of a pending key.</summary>
/// <param name="IsFirst">Whether its submission took the key. The others repeat it.</param>
public readonly record struct KeyWaiter<TCaller>(TCaller Caller, bool IsFirst);

/// <summary>A gate's answers by key. Repeats of a pending key wait here.</summary>
/// <remarks>It is only a cache; the ledger knows every key. A lookup that finds a pending key registers its
/// waiter at once, so that it cannot miss the answer. Pending keys are never evicted, because a repeat could
/// then become a second job. If they fill the cache, new keys are refused. Settled keys expire by age, and
/// the least recently used ones are evicted first. A hit, and a key that arrives and is settled, allocate no
/// memory.</remarks>
/// <typeparam name="TCaller">Identifies a caller.</typeparam>
/// <param name="waitersMax">How many callers may wait, for all keys together.</param>
[Fingerprinted]
public sealed partial class GateIdempotencyCache<TCaller>(IdempotencyConfig config, int waitersMax)
{
    private const int Pending = 0;
    private const int Settled = 1;
    private const int None = -1;

    private readonly LaneTable<IdempotencyKey, Entry> _entries = new(2);

    // In order of arrival, which is also the order of their deadlines.
    private readonly LaneTable<WaiterNumber, Waiter> _waiters = new(1);
    private long _waitersSeen;

    public int Count => _entries.Count;

    public int PendingCount => _entries.CountIn(Pending);

    public int WaiterCount => _waiters.Count;

    /// <summary>Keys without an answer, oldest first.</summary>
    public IEnumerable<IdempotencyKey> PendingKeys => _entries.In(Pending).Select(entry => entry.Key);

    /// <summary>When the next waiter times out.</summary>
    public Instant NextDeadline =>
        _waiters.OldestIn(0) is var oldest and >= 0 ? _waiters.ValueAt(oldest).Until : Instant.Never;

    /// <summary>Whether the key is in the cache.</summary>
    public bool Knows(IdempotencyKey key) => _entries.Contains(key);

    public bool IsPending(IdempotencyKey key) =>
        _entries.Find(key) is var slot and >= 0 && _entries.LaneOf(slot) == Pending;

    /// <summary>Looks a submission up. A repeat of a pending one waits.</summary>
    /// <param name="mayWait">False if no more callers can wait.</param>
    public CacheFinding Look(
        IdempotencyKey key, PayloadFingerprint fingerprint, TCaller caller, Instant now, bool mayWait = true)
    {
        var slot = _entries.Find(key);
        if (slot < 0) return new CacheFinding(CacheVerdict.Miss, default, null, "");
        ref var entry = ref _entries.ValueAt(slot);
        var lane = _entries.LaneOf(slot);
        if (lane == Settled && entry.ExpiresAt <= now)
        {
            _entries.Remove(slot);
            return new CacheFinding(CacheVerdict.Miss, default, null, "");
        }

        if (entry.Fingerprint != fingerprint)
            return new CacheFinding(CacheVerdict.Reused, entry.Fingerprint, entry.Job, "");
        if (lane == Pending)
        {
            var isWaiting = mayWait && config.WaitForPending && _waiters.Count < waitersMax;
            if (isWaiting) Wait(ref entry, slot, caller, isFirst: false, now);
            var verdict = isWaiting ? CacheVerdict.Waiting : CacheVerdict.Pending;
            return new CacheFinding(verdict, fingerprint, null, "");
        }

        _entries.Move(slot, Settled);
        return entry.Job is null
            ? new CacheFinding(CacheVerdict.Rejected, fingerprint, null, entry.Answer)
            : new CacheFinding(CacheVerdict.Committed, fingerprint, entry.Job, "");
    }

    /// <summary>Adds a new pending key with its first caller. False, with nothing changed, if there is no
    /// room.</summary>
    public bool TryReserve(
        IdempotencyKey key, PayloadFingerprint fingerprint, TCaller caller, Instant now)
    {
        if (_waiters.Count >= waitersMax || !TryAdd(key, fingerprint, out var slot)) return false;
        Wait(ref _entries.ValueAt(slot), slot, caller, isFirst: true, now);
        return true;
    }

    /// <summary>Adds a key that is pending in the ledger since another gate's lead or an earlier life. False
    /// if there is no room.</summary>
    public bool TryAdopt(IdempotencyKey key, PayloadFingerprint fingerprint) =>
        _entries.Contains(key) || TryAdd(key, fingerprint, out _);

    /// <summary>Settles a key and adds its waiters to <paramref name="waiters"/>. Adds the key if it is
    /// missing.</summary>
    /// <param name="job">Null if the key was rejected.</param>
    public void Settle(
        IdempotencyKey key, PayloadFingerprint fingerprint, JobId? job, string answer, Instant now,
        List<KeyWaiter<TCaller>> waiters)
    {
        var slot = _entries.Find(key);
        if (slot >= 0 && _entries.LaneOf(slot) == Settled) return;
        if (slot >= 0) TakeWaiters(slot, waiters);
        else if (!MakeRoom()) return;
        else slot = _entries.Add(key, default, Pending);

        var ttl = job is null ? config.RejectedTtl : config.CommittedTtl;
        _entries.ValueAt(slot) = new Entry(fingerprint, job, answer, now + ttl, None, None);
        _entries.Move(slot, Settled);
    }

    /// <summary>Removes a pending key and adds its waiters to <paramref name="waiters"/>. The key may be free
    /// now.</summary>
    public void Withdraw(IdempotencyKey key, List<KeyWaiter<TCaller>> waiters)
    {
        var slot = _entries.Find(key);
        if (slot < 0) return;
        TakeWaiters(slot, waiters);
        _entries.Remove(slot);
    }

    /// <summary>Takes the next waiter that timed out. Its key stays pending.</summary>
    public bool TryPopWaiter(Instant now, out KeyWaiter<TCaller> waiter)
    {
        waiter = default;
        var oldest = _waiters.OldestIn(0);
        if (oldest < 0 || _waiters.ValueAt(oldest).Until > now) return false;
        ref var entry = ref _entries.ValueAt(_waiters.ValueAt(oldest).Entry);
        // The oldest waiter of all is also the first one of its key.
        Invariant.Holds(entry.FirstWaiter == oldest);
        (waiter, entry.FirstWaiter) = Take(oldest);
        return true;
    }

    public void CheckInvariants()
    {
        _entries.CheckInvariants();
        _waiters.CheckInvariants();
        Invariant.Holds(_entries.Count <= config.MaxEntries);
        Invariant.Holds(_waiters.Count <= waitersMax);
        foreach (var (_, entry) in _entries.In(Settled)) Invariant.Holds(entry.FirstWaiter == None);
        var waiting = 0;
        for (var slot = _entries.OldestIn(Pending); slot != None; slot = _entries.After(slot))
        {
            for (var at = _entries.ValueAt(slot).FirstWaiter; at != None; at = _waiters.ValueAt(at).Next)
            {
                Invariant.Holds(_waiters.ValueAt(at).Entry == slot);
                waiting++;
            }
        }

        Invariant.Holds(waiting == _waiters.Count);
    }

    private bool TryAdd(IdempotencyKey key, PayloadFingerprint fingerprint, out int slot)
    {
        slot = None;
        if (!MakeRoom()) return false;
        slot = _entries.Add(key, new Entry(fingerprint, null, "", Instant.Never, None, None), Pending);
        return true;
    }

    private bool MakeRoom()
    {
        if (_entries.Count < config.MaxEntries) return true;
        if (_entries.CountIn(Settled) == 0) return false;
        _entries.Remove(_entries.OldestIn(Settled));
        return true;
    }

    private void Wait(ref Entry entry, int slot, TCaller caller, bool isFirst, Instant now)
    {
        var who = new KeyWaiter<TCaller>(caller, isFirst);
        var waiter = _waiters.Add(
            new WaiterNumber(++_waitersSeen),
            new Waiter(who, slot, now + config.PendingWaitTimeout, None),
            0);
        if (entry.FirstWaiter == None) entry.FirstWaiter = waiter;
        else _waiters.ValueAt(entry.LastWaiter).Next = waiter;
        entry.LastWaiter = waiter;
    }

    private void TakeWaiters(int slot, List<KeyWaiter<TCaller>> waiters)
    {
        for (var waiter = _entries.ValueAt(slot).FirstWaiter; waiter != None;)
        {
            (var who, waiter) = Take(waiter);
            waiters.Add(who);
        }
    }

    private (KeyWaiter<TCaller> Who, int Next) Take(int slot)
    {
        var waiter = _waiters.ValueAt(slot);
        _waiters.Remove(slot);
        return (waiter.Who, waiter.Next);
    }

    private record struct Entry(
        PayloadFingerprint Fingerprint,
        JobId? Job,
        string Answer,
        Instant ExpiresAt,
        [field: NotInFingerprint("follows from _waiters")] int FirstWaiter,
        [field: NotInFingerprint("follows from _waiters")] int LastWaiter);

    private record struct Waiter(
        KeyWaiter<TCaller> Who,
        int Entry,
        Instant Until,
        [field: NotInFingerprint("follows from Entry")] int Next);

    private readonly record struct WaiterNumber(long Number) : IHashed
    {
        /// <inheritdoc/>
        public ulong Hash => Rng.Mix((ulong)Number);
    }
}
