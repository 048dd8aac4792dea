using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The entry that is being applied. It can only change jobs of its own group, because the group's
/// replicas may not have the others.</summary>
internal readonly record struct GroupEntry(LedgerGroup Group, long Op, WallTime Stamp)
{
    /// <summary>The id of a job that this entry creates.</summary>
    public JobId NewJob => new(Group.Number, Op);
}

/// <summary>How many ended jobs a group may have in memory.</summary>
[NotInFingerprint("a setting")]
internal sealed record EndedLimits(int JobsMax, long BytesMax)
{
    public bool AreExceededBy(int jobs, long bytes) => jobs > JobsMax || (bytes > BytesMax && jobs > 1);
}

/// <summary>Stores the jobs and keys of one ledger group, and drops ended jobs beyond its limits.</summary>
[Fingerprinted]
internal sealed partial class LedgerGroup(int number, EndedLimits limits, JobTotals totals)
{
    public int Number => number;

    public long AppliedOp { get; set; }

    public long LateOutcomes { get; set; }

    /// <summary>The minor version of the protocol that all gates of the group know; 0 before the first
    /// <see cref="JobCommand.VersionRaised"/>.</summary>
    public int Version { get; set; }

    /// <summary>All jobs of the group, in the order of their ids.</summary>
    public SortedMap<JobId, LedgerJob> Jobs { get; } = [];

    /// <summary>Ended jobs, in the order of their ends.</summary>
    public Queue<JobId> Ended { get; } = new();

    [field: NotInFingerprint("follows from Ended")]
    public long EndedBytes { get; private set; }

    public KeyIndex Keys { get; set; } = new();

    public ArchiveIndex? Archive { get; set; }

    public bool IsOverfull => limits.AreExceededBy(Ended.Count, EndedBytes);

    public bool TryGet(JobId id, [NotNullWhen(true)] out LedgerJob? job) => Jobs.TryGetValue(id, out job);

    /// <summary>Finds the slot of a key; false, with a fault, if the key is invalid or outdated. An entry
    /// is judged here and not by its proposer, because others may be committed before it.</summary>
    public bool TryLocate(
        SlotKey key, [NotNullWhen(true)] out LedgerJob? job,
        [NotNullWhen(true)] out LedgerSlot? slot, out JobVerdict fault)
    {
        slot = TryGet(key.Job, out job) ? job.Slot(key.Slot) : null;
        fault = default;
        if (job is null) fault = JobVerdict.UnknownJob;
        else if (slot is null) fault = JobVerdict.UnknownSlot;
        else if (key.Epoch < slot.Epoch) fault = JobVerdict.Stale;
        else return true;
        return false;
    }

    /// <summary>Whether the job has a key, and its client has no answer yet.</summary>
    public bool IsKeyPending(LedgerJob job) =>
        job.Key is { } key && Keys.Look(key).Entry is { Status: IdempotencyStatus.Pending };

    public void CommitKey(LedgerJob job, WallTime stamp)
    {
        if (job.Key is { } key) Keys.Commit(new IdempotencyCommittedEvent(key, job.Id), stamp);
    }

    /// <summary>Stores a new or changed job.</summary>
    public void Put(LedgerJob job)
    {
        if (Jobs.TryGetValue(job.Id, out var before)) GroupInvariants.CheckChange(before, job);
        var hasNewResult = before is not { IsEnded: true } || !ReferenceEquals(before.Slots, job.Slots);
        // Gates of 0.11.1 would stop at a verdict, so jobs get one only after the upgrade.
        if (job.IsEnded && hasNewResult) job = job with { Verdict = null, AwaitsVerdict = Version > 0 };
        totals.Replace(before, job);
        Jobs[job.Id] = job;
        if (before is not { IsEnded: true }) return;
        // A late result makes an ended job larger.
        EndedBytes += job.Bytes - before.Bytes;
        Trim();
    }

    /// <summary>Stores a job that has just ended.</summary>
    public void PutEnded(LedgerJob job)
    {
        Put(job);
        if (job.Key is { } key) Keys.End(key, job.Id, job.GetEndTime());
        // A job that fits into no file is kept only until the next one ends.
        if (Archive is not null && EndedBytes > JobArchive.JobBytesMax) RemoveEnded(JobArchive.IsTooLarge);
        Ended.Enqueue(job.Id);
        EndedBytes += job.Bytes;
        Trim();
    }

    public JobVerdict StoreVerdict(JobCommand.JobJudged judged)
    {
        if (!TryGet(judged.Job, out var job)) return JobVerdict.UnknownJob;
        if (!job.AwaitsVerdict) return JobVerdict.Duplicate;
        if (job.ChangedOp != judged.ChangedOp) return JobVerdict.Stale;

        // Readers have judged it alike so far, so its revision stays.
        Put(job with { Verdict = judged.Verdict, AwaitsVerdict = false });
        return JobVerdict.Applied;
    }

    public JobVerdict RaiseVersion(int minor)
    {
        if (minor <= Version) return JobVerdict.Duplicate;
        Version = minor;
        return JobVerdict.Applied;
    }

    /// <summary>Removes a job that is not in <see cref="Ended"/>.</summary>
    public void Remove(JobId id)
    {
        var job = Jobs[id];
        Jobs.Remove(id);
        totals.Replace(job, null);
        if (job.IsEnded) EndedBytes -= job.Bytes;
    }

    public void RemoveEnded(Func<LedgerJob, bool> isRemoved)
    {
        for (var left = Ended.Count; left > 0; left--)
        {
            var id = Ended.Dequeue();
            if (isRemoved(Jobs[id])) Remove(id);
            else Ended.Enqueue(id);
        }
    }

    /// <summary>Counts the jobs that were read from a snapshot.</summary>
    public void OnRestored()
    {
        foreach (var job in Jobs.Values) totals.Replace(null, job);
        EndedBytes = Ended.Sum(id => Jobs[id].Bytes);
        // The limits may be lower than when the snapshot was taken.
        Trim();
    }

    private void Trim()
    {
        while (Archive is null && IsOverfull) Remove(Ended.Dequeue());
    }
}
