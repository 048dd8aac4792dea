using Hyperscale.Det.JobCodec;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Ledgers.Gate;

/// <content>Ends jobs and drops old ones.</content>
public sealed partial class JobLedger
{
    /// <summary>Throws if the ledger is inconsistent.</summary>
    public void CheckInvariants()
    {
        Invariant.Holds(Count == _groups.Values.Sum(group => group.Jobs.Count));
        Invariant.Holds(LiveBytes == Live.Sum(job => job.Bytes));
        Invariant.Holds(LiveFiles.SequenceEqual(Live.SelectMany(job => job.Stored.Files).Distinct().Order()));
        Invariant.Holds(LiveCount + _groups.Values.Sum(group => group.Ended.Count) == Count);
        foreach (var (number, group) in _groups)
        {
            Invariant.Holds(group.Archive is not null || !IsOverfull(group));
            Invariant.Holds(group.Archive is null || group.Ended.All(id => FileOf(id) is null));
            group.Archive?.CheckInvariants();
            Invariant.Holds(group.EndedBytes == group.Ended.Sum(id => group.Jobs[id].Bytes));
            Invariant.Holds(group.Ended.All(id => group.Jobs[id].IsEnded));
            Invariant.Holds(group.Jobs.Keys.All(id => id.Group == number));
            Invariant.Holds(IsInOrder(group));
            foreach (var job in group.Jobs.Values) CheckInvariants(job);
            CheckKeys(group);
        }
    }

    private void CheckInvariants(LedgerJob job)
    {
        Invariant.Holds(job.IsEnded == job.Ended is not null);
        Invariant.Holds(job.ChangedOp >= job.Id.Op && job.ChangedOp <= AppliedOp(job.Id.Group));
        Invariant.Holds(job.State is not (JobState.Cancelling or JobState.Cancelled)
            || job.CancelledAt is not null || job.Once?.Verdict is not null);
        Invariant.Holds(job.State != JobState.Accepted
            || job.Slots.All(slot => slot.Stage < SlotStage.Starting));
        // A job that is being cancelled still waits for something; otherwise it would have ended.
        Invariant.Holds(!job.IsCancelling || job.Slots.Any(slot => slot.IsOpen)
            || job.OwesAfter || job.Once?.Child is not null);
        CheckOnce(job);
        Invariant.Holds(job.State != JobState.Completed
            || job.Slots.Any(slot => slot.Outcome?.State == SlotState.Completed));
        Invariant.Holds(!job.IsHeld || !job.Slots.Any(slot => slot.IsOpen));
        // The slots' shares never exceed the job's retry budget.
        Invariant.Holds(job.RetryReserve >= 0);
        Invariant.Holds(job.Slots.All(slot => slot.Share >= 0));
        Invariant.Holds(job.Retries.All(retry => job.RetriesOf(retry) <= job.Terms.RetryBudgetPerWorkflow));
        Invariant.Holds(job.IsEnded || job.IsCancelling || !Check(job, isDeadlineReached: false).IsComplete);
        var taken = job.Slots.Where(slot => slot.Datacenter.Length > 0).Select(slot => slot.Datacenter);
        Invariant.Holds(taken.Distinct(StringComparer.Ordinal).Count() == taken.Count());
        foreach (var slot in job.Slots)
        {
            Invariant.Holds(slot.Outcome is not null == (slot.Stage == SlotStage.Reported));
            Invariant.Holds(slot.Datacenter.Length > 0 == (slot.Stage != SlotStage.Unassigned));
            Invariant.Holds(slot.Epoch > 0 || slot.Stage == SlotStage.Unassigned);
            Invariant.Holds(slot.Stage != SlotStage.Closed || job.IsEnded);
        }
    }

    /// <summary>What no entry may do to a job, because others have acted on the earlier state.</summary>
    private static void CheckChange(LedgerJob before, LedgerJob after)
    {
        // Clients were told how the job ended.
        Invariant.Holds(!before.IsEnded || after.State == before.State);
        Invariant.Holds(after.Slots.Count == before.Slots.Count);
        for (var i = 0; i < before.Slots.Count; i++)
        {
            var (was, slot) = (before.Slots[i], after.Slots[i]);
            // Datacenters refuse an epoch below the newest that they have seen.
            Invariant.Holds(slot.Epoch >= was.Epoch);
            // The datacenter was told that it may forget the outcome.
            Invariant.Holds(was.Outcome is null || ReferenceEquals(slot.Outcome, was.Outcome));
        }
    }

    private static CompletionCheck Check(LedgerJob job, bool isDeadlineReached) =>
        BestEffortManager.CheckCompletion(job.BestEffort, isDeadlineReached);

    /// <summary>Stores a changed job, and ends it if it is now complete.</summary>
    private void Settle(LedgerJob job, Position entry, bool isDeadlineReached)
    {
        if (job.IsCancelling)
        {
            SettleCancelled(job, entry, isDeadlineReached);
            return;
        }

        var check = Check(job, isDeadlineReached);
        if (check.IsComplete)
            EndLoad(
                job with { Completion = check.Reason },
                check.IsSuccess ? JobState.Completed : JobState.Failed,
                Describe(job, check),
                entry);
        else
            Put(job);
    }

    private void SettleCancelled(LedgerJob job, Position entry, bool isDeadlineReached)
    {
        var open = job.Slots.Where(slot => slot.IsOpen).Select(slot => slot.Datacenter).ToList();
        var why = job.Crossed ?? "cancelled on request";
        if (job.OwesAfter || job.Once?.Child is not null)
            SettleOnce(job, open, entry, isDeadlineReached);
        else if (job.Once?.Verdict is { } verdict)
            End(job, verdict.State, verdict.Reason, entry);
        else if (open.Count == 0)
            End(job, JobState.Cancelled, why, entry);
        else if (isDeadlineReached)
            End(job, JobState.Cancelled,
                $"{why}; {string.Join(", ", open)} did not confirm it", entry);
        else
            Put(job with { Reason = JobLimits.Clip($"waiting for {string.Join(", ", open)} to stop") });
    }

    /// <summary>A datacenter answered after the job's end. Its result is not merged, and the slot is
    /// closed.</summary>
    private JobVerdict CloseLate(LedgerJob job, LedgerSlot slot, Position entry)
    {
        Put(job.With(slot.In(SlotStage.Closed, entry.Stamp), entry.Op));
        return JobVerdict.Late;
    }

    /// <summary>Whether a late result is merged: the job's terms must allow it, and the job must have waited
    /// for it.</summary>
    private static bool IsMergedLate(LedgerJob job, SlotOutcome outcome) =>
        job.Terms.LateResults == LateResultPolicy.UpdateResult
        && job.Completion != CompletionReason.Waiting
        && outcome.State != SlotState.Cancelled;

    /// <summary>The target has seen the load of a datacenter that heard of the cancellation late. Its numbers
    /// cannot change the conclusion.</summary>
    private static bool JoinsCancelled(LedgerJob job, JobCommand.SlotReported reported) =>
        reported.JoinsCancelled && job.State == JobState.Cancelled;

    private JobVerdict MergeLate(LedgerJob job, LedgerSlot slot, SlotOutcome outcome, Position entry)
    {
        var group = _groups[entry.Group];
        group.LateOutcomes++;
        var merged = WithOutcome(job, slot, outcome, entry);
        group.EndedBytes += merged.Bytes - job.Bytes;
        Put(merged);
        Trim(group);
        return JobVerdict.Late;
    }

    private static LedgerJob WithOutcome(
        LedgerJob job, LedgerSlot slot, SlotOutcome outcome, Position entry)
    {
        outcome = outcome.WithOutputsWithin(JobLimits.StatusOutputBytesMax / job.Slots.Count);
        var (digest, bytes) = JobFields.Measure(outcome, JobFields.Write);
        var done = slot.In(SlotStage.Reported, entry.Stamp) with
        {
            Outcome = outcome,
            OutcomeDigest = digest,
        };
        return job.With(done, entry.Op) with { Bytes = job.Bytes + bytes };
    }

    private void End(LedgerJob job, JobState state, string reason, Position entry)
    {
        Invariant.Holds(!job.IsEnded);
        if (job.Parent is not null)
        {
            EndChild(job, reason, entry);
            return;
        }

        job = WithoutSecrets(WithOnceEnded(job, ref reason, entry));
        Put(job.In(state, reason, entry.Stamp) with
        {
            Ended = entry.Stamp,
            IsHeld = false,
            ChangedOp = entry.Op,
        });
        var group = _groups[entry.Group];
        if (job.Key is { } key) group.Keys.End(key, job.Id, entry.Stamp);
        DropTooLarge(group);
        group.Ended.Enqueue(job.Id);
        group.EndedBytes += job.Bytes;
        Trim(group);
    }

    // Snapshots and archive files are made of what stays here.
    private LedgerJob WithoutSecrets(LedgerJob job)
    {
        if (!JobSecrets.AreIn(job.Spec)) return job;
        var erased = Specs.Store(JobSecrets.Erased(job.Spec));
        var saved = job.Stored.Bytes.Length - erased.Bytes.Length;
        return job with { Stored = erased, Bytes = job.Bytes - saved };
    }

    private void Trim(GroupState group)
    {
        while (group.Archive is null && IsOverfull(group)) Remove(group, group.Ended.Dequeue());
    }

    private bool IsOverfull(GroupState group) => IsOverfull(group.Ended.Count, group.EndedBytes);

    private bool IsOverfull(int ended, long bytes) =>
        ended > endedPerGroupMax || (bytes > endedBytesPerGroupMax && ended > 1);

    private void Remove(GroupState group, JobId ended)
    {
        group.EndedBytes -= group.Jobs[ended].Bytes;
        Count--;
        group.Jobs.Remove(ended);
    }

    private void Put(LedgerJob job)
    {
        var jobs = _groups[job.Id.Group].Jobs;
        if (jobs.TryGetValue(job.Id, out var before)) CheckChange(before, job);
        else Count++;
        CountLive(before, job);
        jobs[job.Id] = job;
    }

    /// <summary>Counts a job that came, changed or went.</summary>
    private void CountLive(LedgerJob? before, LedgerJob? after)
    {
        if (before is { IsEnded: true }) before = null;
        if (after is { IsEnded: true }) after = null;
        LiveBytes += (after?.Bytes ?? 0) - (before?.Bytes ?? 0);
        // A job always has the same files.
        if ((before ?? after) is not { } job || before is null == after is null) return;
        var sign = after is null ? -1 : 1;
        LiveCount += sign;
        foreach (var file in job.Stored.Files)
        {
            var uses = _liveFiles.GetValueOrDefault(file) + sign;
            if (uses == 0) _liveFiles.Remove(file);
            else _liveFiles[file] = uses;
        }
    }

    private static string Describe(LedgerJob job, CompletionCheck check)
    {
        var parts = new List<string>
        {
            Summary(job, check),
        };
        foreach (var slot in job.Slots)
        {
            if (slot.Outcome is { State: not SlotState.Completed } outcome)
                parts.Add($"{slot.Datacenter}: {outcome.Reason}");
            else if (slot.IsOpen)
                parts.Add($"{slot.Datacenter} did not report");
            else if (slot.Stage == SlotStage.Unassigned)
                parts.Add(slot.Refusals is [.., var last]
                    ? $"no datacenter took slot {slot.Slot}; {last.Datacenter}: {last.Reason}"
                    : $"no datacenter took slot {slot.Slot}");
        }

        return string.Join("; ", parts);
    }

    private static string Summary(LedgerJob job, CompletionCheck check)
    {
        var completed = $"{check.Completed} of {job.Slots.Count} datacenters completed";
        return check.Reason switch
        {
            CompletionReason.DeadlineExpired => $"{completed} before the deadline",
            CompletionReason.MinDcsUnreachable => $"{completed}; the job needs {job.BestEffort.MinDcs}",
            _ => completed,
        };
    }
}
