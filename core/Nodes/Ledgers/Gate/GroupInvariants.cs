using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>What holds for a ledger group after every entry, and in every snapshot.</summary>
internal static class GroupInvariants
{
    public static void Check(LedgerGroup group)
    {
        Invariant.Holds(group.Archive is not null || !group.IsOverfull);
        group.Archive?.CheckInvariants();
        CheckEnded(group);
        LedgerJob? before = null;
        foreach (var job in group.Jobs.Values)
        {
            Invariant.Holds(job.Id.Group == group.Number);
            Invariant.Holds(before is null || AreInOrder(before, job));
            CheckJob(job, group);
            before = job;
        }

        CheckKeys(group);
    }

    /// <summary>What no entry may do to a job, because others have acted on the earlier state.</summary>
    public static void CheckChange(LedgerJob before, LedgerJob after)
    {
        // Clients were told how the job ended.
        Invariant.Holds(!before.IsEnded || after.State == before.State);
        Invariant.Holds(after.Parts.Count() == before.Parts.Count());
        for (var i = 0; i < before.Slots.Count; i++)
        {
            var (was, slot) = (before.Slots[i], after.Slots[i]);
            // Datacenters refuse an epoch below the newest that they have seen.
            Invariant.Holds(slot.Epoch >= was.Epoch);
            // The datacenter was told that it may forget the outcome.
            Invariant.Holds(was.Stage != SlotStage.Reported || ReferenceEquals(slot.Outcome, was.Outcome));
        }
    }

    /// <summary>Whether the group's jobs and keys match each other.</summary>
    public static bool IsConsistent(LedgerGroup group) =>
        group.Ended.All(id => group.Jobs.TryGetValue(id, out var job) && job.IsEnded)
        && group.Ended.Distinct().Count() == group.Ended.Count
        && group.Jobs.Values.Zip(group.Jobs.Values.Skip(1)).All(pair => AreInOrder(pair.First, pair.Second))
        && group.Jobs.Values.All(job => IsLinked(job, group))
        && group.Jobs.Values.Count(job => job.IsEnded) == group.Ended.Count
        && group.Jobs.Values.All(job => job.Id.Group == group.Number && job.ChangedOp <= group.AppliedOp)
        && group.Keys.Entries.All(entry => entry is { Ended: not null } || IsLive(entry, group))
        && group.Jobs.Values.All(job => job.IsEnded || job.Key is not { } key
            || group.Keys.Look(key).Entry?.Job == job.Id);

    private static void CheckEnded(LedgerGroup group)
    {
        var bytes = 0L;
        foreach (var id in group.Ended)
        {
            var job = group.Jobs[id];
            Invariant.Holds(job.IsEnded);
            Invariant.Holds(group.Archive?.FileOf(id.Op) is null);
            bytes += job.Bytes;
        }

        Invariant.Holds(group.EndedBytes == bytes);
    }

    private static void CheckJob(LedgerJob job, LedgerGroup group)
    {
        Invariant.Holds(job.IsEnded == job.Ended is not null);
        Invariant.Holds(job.IsEnded || job is { Verdict: null, AwaitsVerdict: false });
        Invariant.Holds(job.ChangedOp >= job.Id.Op && job.ChangedOp <= group.AppliedOp);
        Invariant.Holds(job.State is not (JobState.Cancelling or JobState.Cancelled)
            || job.CancelledAt is not null || job.Once?.Verdict is not null);
        Invariant.Holds(job.State != JobState.Accepted
            || job.Slots.All(slot => slot.Stage < SlotStage.Starting));
        // A job that is being cancelled still waits for something; otherwise it would have ended.
        Invariant.Holds(!job.IsCancelling || job.Slots.Any(slot => slot.IsOpen)
            || job.OwesAfter || job.Once?.Child is not null);
        Invariant.Holds(IsLinked(job, group));
        CheckOnce(job);
        Invariant.Holds(job.State != JobState.Completed
            || job.Slots.Any(slot => slot.Outcome?.State == SlotState.Completed));
        Invariant.Holds(!job.IsHeld || !job.Slots.Any(slot => slot.IsOpen));
        job.Retries.CheckInvariants();
        Invariant.Holds(job.IsEnded || job.IsCancelling
            || !job.BestEffort.CheckCompletion(isDeadlineReached: false).IsComplete);
        Invariant.Holds(job.Slots.Count == 1 || HasEachDatacenterOnce(job));
        foreach (var slot in job.Slots)
        {
            Invariant.Holds(slot.Outcome is not null == (slot.Stage is SlotStage.Reported or SlotStage.Lost));
            Invariant.Holds(slot.Saved is null || slot.Stage is SlotStage.Starting or SlotStage.Closed);
            Invariant.Holds(slot.Datacenter.Length > 0 == (slot.Stage != SlotStage.Unassigned));
            Invariant.Holds(slot.Epoch > 0 || slot.Stage == SlotStage.Unassigned);
            Invariant.Holds(slot.Stage != SlotStage.Closed || job.IsEnded);
        }
    }

    private static void CheckOnce(LedgerJob job)
    {
        if (job.Once is not { } once) return;
        Invariant.Holds(!job.AwaitsBefore || job.Slots.All(slot => slot.Stage == SlotStage.Unassigned));
        Invariant.Holds(!job.IsEnded || once.Given.Count == 0);
        Invariant.Holds(!job.IsEnded || !(job.AwaitsBefore || once.After is { IsOpen: true }));
    }

    private static void CheckKeys(LedgerGroup group)
    {
        group.Keys.CheckInvariants();
        var unmatched = 0;
        foreach (var job in group.Jobs.Values)
            if (!job.IsEnded && job.Key is not null) unmatched++;
        foreach (var entry in group.Keys.Entries)
        {
            if (entry.Ended is not null) continue;
            Invariant.Holds(entry.Job is not null);
            var job = group.Jobs[entry.Job.Value];
            Invariant.Holds(job.Key == entry.Key);
            // Nothing may run before the client gets its answer.
            Invariant.Holds(entry.Status != IdempotencyStatus.Pending || job.State != JobState.Running);
            unmatched--;
        }

        Invariant.Holds(unmatched == 0);
    }

    private static bool HasEachDatacenterOnce(LedgerJob job)
    {
        var taken = job.RivalsOf(job.Slots[0]).Where(slot => slot.Datacenter.Length > 0)
            .Select(slot => slot.Datacenter);
        return taken.Distinct(StringComparer.Ordinal).Count() == taken.Count();
    }

    /// <summary>Whether a parent and its child name each other.</summary>
    private static bool IsLinked(LedgerJob job, LedgerGroup group) =>
        (job.Parent is not { } parent || group.Jobs.GetValueOrDefault(parent)?.Once?.Child == job.Id)
        && (job.Once?.Child is not { } child || group.Jobs.GetValueOrDefault(child)?.Parent == job.Id);

    private static bool AreInOrder(LedgerJob first, LedgerJob second) =>
        first.Id < second.Id && first.Submitted <= second.Submitted;

    private static bool IsLive(IdempotencyEntry entry, LedgerGroup group) =>
        entry.Job is { } id && group.Jobs.TryGetValue(id, out var job)
        && !job.IsEnded && job.Key == entry.Key;
}
