using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Whether a datacenter may take a job.</summary>
public enum DispatchStanding : byte
{
    /// <summary>The job is reserved now.</summary>
    Reserved,

    /// <summary>The job is already here.</summary>
    Held,

    /// <summary>The job ran here and has ended. It never runs here again.</summary>
    Over,

    /// <summary>Another job with the same key is here.</summary>
    KeyTaken,
}

/// <summary>The jobs that were dispatched to a datacenter, by key and by id. It detects a second dispatch of
/// a job and a second job of a key.</summary>
/// <remarks>It is part of the datacenter's replicated ledger, so only committed entries change it. A rejected
/// job can be reserved again, because gates may return a job to a datacenter that refused it. A started job
/// is final.</remarks>
[Fingerprinted]
public sealed partial class ManagerIdempotencyLedger
{
    private const int Live = 0;
    private const int Committed = 1;
    private const int Rejected = 2;

    private readonly LaneTable<JobId, IdempotencyLedgerEntry> _byJob = new(3);
    private readonly LaneTable<IdempotencyKey, JobId> _byKey = new(1);

    public int Count => _byJob.Count;

    public int EndedCount => _byJob.CountIn(Committed) + _byJob.CountIn(Rejected);

    /// <summary>Entries that were dropped early because there were too many.</summary>
    public long EvictedEarly { get; private set; }

    /// <summary>All entries: open, ended and rejected jobs, each group oldest first.</summary>
    public IEnumerable<IdempotencyLedgerEntry> Entries =>
        _byJob.In(Live).Concat(_byJob.In(Committed)).Concat(_byJob.In(Rejected)).Select(e => e.Value);

    public IdempotencyLedgerEntry? GetByJob(JobId job) =>
        _byJob.Find(job) is var slot and >= 0 ? _byJob.ValueAt(slot) : null;

    /// <summary>The newest job with the key.</summary>
    public IdempotencyLedgerEntry? GetByKey(IdempotencyKey key) =>
        _byKey.Find(key) is var slot and >= 0 ? GetByJob(_byKey.ValueAt(slot)) : null;

    /// <summary>Reserves a job, unless it or its key is already known.</summary>
    /// <param name="hasMoved">Whether it brings the part of a lost datacenter. That can come after the end
    /// of this datacenter's own part.</param>
    public DispatchStanding CheckOrReserve(
        IdempotencyKey? key, JobId job, WallTime stamp, bool hasMoved = false)
    {
        if (hasMoved && Check(key, job) == DispatchStanding.Over) Drop(_byJob.Find(job));
        var standing = Check(key, job);
        if (standing != DispatchStanding.Reserved) return standing;
        Enter(
            new IdempotencyLedgerEntry(key, job, IdempotencyStatus.Pending, "", stamp, null, null), Live);
        return standing;
    }

    /// <summary>Part of the job starts.</summary>
    public void Commit(JobId job, WallTime stamp)
    {
        var slot = _byJob.Find(job);
        Invariant.Holds(slot >= 0 && _byJob.LaneOf(slot) == Live);
        ref var entry = ref _byJob.ValueAt(slot);
        if (entry.Status == IdempotencyStatus.Committed) return;
        entry = entry with { Status = IdempotencyStatus.Committed, Settled = stamp };
    }

    /// <summary>The datacenter released its last slot of the job. A started job has ended; any other is
    /// rejected. Does nothing if the job is not held.</summary>
    public void Reject(JobId job, string reason, WallTime stamp)
    {
        var slot = _byJob.Find(job);
        if (slot < 0 || _byJob.LaneOf(slot) != Live) return;
        ref var entry = ref _byJob.ValueAt(slot);
        if (entry.Status == IdempotencyStatus.Committed)
        {
            entry = entry with { Ended = stamp };
            _byJob.Move(slot, Committed);
            return;
        }

        entry = entry with
        {
            Status = IdempotencyStatus.Rejected,
            Answer = reason,
            Settled = stamp,
            Ended = stamp,
        };
        _byJob.Move(slot, Rejected);
    }

    /// <summary>Removes expired entries, and the oldest ones if there are too many.</summary>
    /// <returns>Whether anything was removed.</returns>
    public bool Expire(KeyRetention retention, WallTime stamp)
    {
        Invariant.Holds(retention.EntriesMax >= 1);
        var before = Count;
        while (IsDue(Committed, retention.CommittedTtl, stamp)) Drop(_byJob.OldestIn(Committed));
        while (IsDue(Rejected, retention.RejectedTtl, stamp)) Drop(_byJob.OldestIn(Rejected));
        while (EndedCount > retention.EntriesMax)
        {
            EvictedEarly++;
            // Drop rejected jobs first: they never ran, so forgetting them is safe.
            Drop(_byJob.OldestIn(_byJob.CountIn(Rejected) > 0 ? Rejected : Committed));
        }

        return before != Count;
    }

    /// <summary>Whether <see cref="Expire"/> would remove anything.</summary>
    public bool IsExpiryDue(KeyRetention retention, WallTime stamp) =>
        EndedCount > retention.EntriesMax
        || IsDue(Committed, retention.CommittedTtl, stamp)
        || IsDue(Rejected, retention.RejectedTtl, stamp);

    public void CheckInvariants()
    {
        _byJob.CheckInvariants();
        _byKey.CheckInvariants();
        foreach (var (_, entry) in _byJob.In(Live)) Invariant.Holds(entry.Ended is null);
        foreach (var (_, entry) in _byJob.In(Committed))
            Invariant.Holds(entry is { Status: IdempotencyStatus.Committed, Ended: not null });
        foreach (var (_, entry) in _byJob.In(Rejected))
            Invariant.Holds(entry is { Status: IdempotencyStatus.Rejected, Ended: not null });
        foreach (var (key, job) in _byKey.In(0)) Invariant.Holds(GetByJob(job)?.Key == key);
        // At most one job of a key is here.
        foreach (var entry in Entries)
            if (entry is { Key: { } key, Ended: null }) Invariant.Holds(GetByKey(key) == entry);
    }

    /// <summary>Writes the whole ledger.</summary>
    public static void Write(FieldWriter writer, ManagerIdempotencyLedger ledger)
    {
        writer.Number(1, ledger.EvictedEarly);
        foreach (var entry in ledger.Entries) writer.Nested(2, entry, IdempotencyLedgerEntry.Write);
        foreach (var (key, job) in ledger._byKey.In(0))
        {
            var mark = writer.Begin(3);
            writer.Text(1, key.Text);
            writer.Nested(2, job, JobIdFields.Write);
            writer.End(mark);
        }
    }

    /// <summary>Reads a ledger that <see cref="Write"/> wrote. Check the reader for a fault.</summary>
    public static ManagerIdempotencyLedger Read(ref FieldReader reader)
    {
        var ledger = new ManagerIdempotencyLedger();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: ledger.EvictedEarly = reader.Number("evictedEarly", 0); break;
                case 2:
                    if (reader.Nested("entry", IdempotencyLedgerEntry.Read) is { } entry)
                        ledger.Hold(entry, ref reader);
                    break;
                case 3: ledger.ReadKey(ref reader); break;
                default: break;
            }
        }

        return ledger;
    }

    /// <summary>What <see cref="CheckOrReserve"/> would answer.</summary>
    public DispatchStanding Check(IdempotencyKey? key, JobId job)
    {
        switch (GetByJob(job))
        {
            case { Status: IdempotencyStatus.Committed, Ended: not null }: return DispatchStanding.Over;
            case { Ended: null }: return DispatchStanding.Held;
            default: break;
        }

        // Gates may forget the key of an ended job early, so only a job that is still here holds its key.
        var isTaken = key is { } named
            && GetByKey(named) is { Status: not IdempotencyStatus.Rejected, Ended: null };
        return isTaken ? DispatchStanding.KeyTaken : DispatchStanding.Reserved;
    }

    private bool IsDue(int lane, Duration ttl, WallTime stamp)
    {
        var slot = _byJob.OldestIn(lane);
        if (slot < 0) return false;
        var ended = _byJob.ValueAt(slot).Ended;
        Invariant.Holds(ended is not null);
        return KeyRetention.IsOver(ttl, ended.Value, stamp);
    }

    private void Enter(IdempotencyLedgerEntry entry, int lane)
    {
        if (_byJob.Find(entry.Job) is var old and >= 0) Drop(old);
        _byJob.Add(entry.Job, entry, lane);
        if (entry.Key is not { } key) return;
        _byKey.Remove(key);
        _byKey.Add(key, entry.Job, 0);
    }

    private void Drop(int slot)
    {
        var entry = _byJob.ValueAt(slot);
        _byJob.Remove(slot);
        if (entry.Key is { } key && _byKey.Find(key) is var at and >= 0 && _byKey.ValueAt(at) == entry.Job)
            _byKey.Remove(at);
    }

    private void Hold(IdempotencyLedgerEntry entry, ref FieldReader reader)
    {
        if (_byJob.Contains(entry.Job))
        {
            reader.Fail($"{entry.Job} is there twice");
            return;
        }

        _byJob.Add(entry.Job, entry, entry switch
        {
            { Ended: null } => Live,
            { Status: IdempotencyStatus.Rejected } => Rejected,
            _ => Committed,
        });
    }

    private void ReadKey(ref FieldReader reader)
    {
        var inner = reader.Enter("key");
        IdempotencyKey key = default;
        JobId job = default;
        while (inner.Next(out var field))
        {
            switch (field)
            {
                case 1: key = IdempotencyKey.Read(ref inner, "key"); break;
                case 2: job = inner.Nested("job", JobIdFields.Read); break;
                default: break;
            }
        }

        inner.Require(1, "key");
        inner.Require(2, "job");
        if (inner.Fault is null && (_byKey.Contains(key) || GetByJob(job)?.Key != key))
            inner.Fail($"{key} is not the key of {job}");
        if (inner.Fault is null) _byKey.Add(key, job, 0);
        reader.Leave(inner, "key");
    }
}
