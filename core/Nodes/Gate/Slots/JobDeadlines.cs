using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>How long a job may wait and run, and when one that no datacenter took is withdrawn.</summary>
/// <remarks>Waiting for cores does not count as running time. Deadlines use this gate's monotonic clock, so a
/// jump of the wall clock does not move them.</remarks>
[Fingerprinted]
internal sealed partial class JobDeadlines(
    GateConfig config, JobLedger jobs, NodeReplicas replicas, JobWorks works)
{
    /// <summary>How long a datacenter may take to acknowledge that its slot was cancelled.</summary>
    public static readonly Duration CancelTerm = Duration.FromSeconds(30);

    // A job that is in a hurry to start still wants its clean-up, which may be behind that of others.
    private static readonly Duration AfterWaitMin = Duration.FromMinutes(5);

    private readonly DeadlineQueue<JobId> _deadlines = new();

    // When to give up a job with a pending key that no datacenter has taken.
    private readonly DeadlineQueue<JobId> _withdrawAt = new();

    public Instant NextDeadline => Instant.Sooner(_deadlines.NextDeadline, _withdrawAt.NextDeadline);

    /// <summary>Sets the timers of a job whose state changed.</summary>
    public void Follow(LedgerJob job, Instant now)
    {
        if (job.IsEnded) _deadlines.Remove(job.Id);
        else FollowDeadline(job, now);
        if (job.Key is not null) FollowWithdrawal(job, now);
    }

    /// <summary>Whether the job's timers were set since this gate leads its group.</summary>
    public bool Knows(LedgerJob job) =>
        _deadlines.TryGet(job.Id, out _) || works.Find(job.Id) is { IsDeadlineProposed: true };

    /// <summary>Sets the timers of a job of an earlier leader, when the gate first comes to it.</summary>
    public void Adopt(LedgerJob job, Instant now)
    {
        if (!Knows(job)) Follow(job, now);
    }

    /// <summary>Sets the timer for the job's deadline, as known now.</summary>
    public void FollowDeadline(LedgerJob job, Instant now)
    {
        var work = works.Of(job);
        if (work.IsDeadlineProposed) return;
        // A cancellation's term starts when this gate applied it or took the job over. Other gates' clocks
        // cannot shorten it.
        if (job.IsCancelling) work.CancelDeadline ??= now + CancelTerm;
        LookAt(job, EndOf(job, now), now);
    }

    /// <summary>When the job's deadline is, as known now.</summary>
    public Instant EndOf(LedgerJob job, Instant now)
    {
        var work = works.Of(job);
        if (IsOnceDue(job)) return now;
        // A child has its own deadline.
        if (job.Once?.Child is not null) return now + MaxWaitOf(job) + CancelTerm;
        if (job.IsCancelling) return work.CancelDeadline ?? now + CancelTerm;
        // Only an operator ends a hold.
        if (job.IsHeld) return now + MaxWaitOf(job) + CancelTerm;
        work.WaitsUntil ??= replicas.Clock.EndOf(job.ResumedAt ?? job.Submitted, MaxWaitOf(job), now);
        foreach (var slot in job.Slots)
        {
            if (slot.Stage is not (SlotStage.Starting or SlotStage.Reported or SlotStage.Lost)) continue;
            work.Slots[slot.Slot].Run ??= new SlotClock(now, now - replicas.Clock.Since(slot.Since, now));
        }

        return job.Terms.Deadline is { } deadline
            ? EndOfBestEffort(job, work, deadline)
            : EndOfSlots(job, work);
    }

    /// <summary>When the job ends at the latest, as far as this gate can tell.</summary>
    public WallTime At(LedgerJob job, Instant now) =>
        job.Ended ?? (replicas.Clock.At(now) + (EndOf(job, now) - now));

    /// <summary>Whether the job has a key that may still become free, because no datacenter has taken the
    /// job.</summary>
    public bool IsPending(LedgerJob job) =>
        job.Key is { } key
        && jobs.Look(job.Id.Group, key).Entry is { Status: IdempotencyStatus.Pending } entry
        && entry.Job == job.Id;

    /// <summary>Proposes to withdraw a job with a pending key. False if part of it may be starting.</summary>
    public bool TryWithdraw(LedgerJob job, string reason, Turn turn)
    {
        if (!IsPending(job)) return false;
        var work = works.Of(job);
        if (work.IsWithdrawProposed) return true;
        if (work.Slots.Any(slot => slot.Proposed is SlotProposal.Start or SlotProposal.Wait)) return false;
        work.IsWithdrawProposed = works.Propose(
            job.Id, new JobCommand.JobWithdrawn(job.Id, JobLimits.Clip(reason)), turn);
        return work.IsWithdrawProposed;
    }

    /// <summary>The job's key is settled or free.</summary>
    public void ForgetWithdrawal(JobId job) => _withdrawAt.Remove(job);

    public void Forget(JobId job)
    {
        _deadlines.Remove(job);
        _withdrawAt.Remove(job);
    }

    public void FireDeadlines(Turn turn)
    {
        while (_deadlines.TryPop(turn.Now, out var job)) OnDeadline(job, turn);
    }

    public void FireWithdrawals(Turn turn)
    {
        while (_withdrawAt.TryPop(turn.Now, out var job)) OnWithdrawalDue(job, turn);
    }

    /// <summary>Every open job has a deadline, or its deadline entry is proposed. A client with a pending key
    /// gets an answer or can try again.</summary>
    public void CheckInvariants(LedgerJob job, JobWork work)
    {
        Invariant.Holds(_deadlines.TryGet(job.Id, out _) != work.IsDeadlineProposed);
        Invariant.Holds(job.IsCancelling || !IsPending(job)
            || _withdrawAt.TryGet(job.Id, out _) || work.IsWithdrawProposed);
    }

    /// <summary>The deadline counts from when enough datacenters have started.</summary>
    private static Instant EndOfBestEffort(LedgerJob job, JobWork work, Duration deadline)
    {
        var started = work.Slots.Take(job.Spec.Datacenters.Count)
            .Select(slot => slot.Run?.StartedAt ?? Instant.Never)
            .Order().ElementAt(job.Terms.MinDcs - 1);
        return started == Instant.Never ? work.WaitsUntil!.Value : started + deadline;
    }

    /// <summary>Each slot has its own deadline; the job ends with the last one.</summary>
    private Instant EndOfSlots(LedgerJob job, JobWork work)
    {
        var term = work.Term ??= JobDeadline.Of(job.Spec, job.Terms, config.DefaultDeadlineAllowance);
        var end = Instant.Zero;
        foreach (var slot in job.Slots)
        {
            if (slot.Outcome is not null) continue;
            var waitsUntil = work.WaitsUntil!.Value;
            end = Instant.Later(end, work.Slots[slot.Slot].Run?.EndAfter(term, waitsUntil) ?? waitsUntil);
        }

        return end;
    }

    private Duration MaxWaitOf(LedgerJob job) => Duration.Longer(
        job.Terms.MaxWait ?? config.Capacity.JobMaxWait,
        job.Parent is not null && job.Spec.Workflows[0].IsAfter ? AfterWaitMin : Duration.Zero);

    /// <summary>Sets the timer. A best-effort job is also checked at an interval, as a safety net.</summary>
    private void LookAt(LedgerJob job, Instant deadline, Instant now) => _deadlines.Set(
        job.Id,
        job.Spec.BestEffort is { Enabled: true }
            ? Instant.Sooner(deadline, now + config.BestEffort.CheckInterval)
            : deadline);

    private void OnDeadline(JobId id, Turn turn)
    {
        if (!jobs.TryGet(id, out var job) || job.IsEnded) return;
        var work = works.Of(job);
        if (work.IsDeadlineProposed) return;
        // If the deadline followed the cancellation in the log, it would end the cancellation's term at once.
        var deadline = work.IsCancelProposed ? turn.Now + config.ResendInterval : EndOf(job, turn.Now);
        if (turn.Now < deadline)
        {
            LookAt(job, deadline, turn.Now);
            return;
        }

        var startsOnce = IsOnceDue(job) || (job.AwaitsAfter && IsLoadOver(job, work, turn.Now));
        if (!startsOnce && !job.IsCancelling && job.Slots.All(slot => slot.Stage <= SlotStage.Assigned))
        {
            var reason = $"no free cores within {MaxWaitOf(job)}, the longest that the job may wait";
            if (!TryWithdraw(job, reason, turn)) ProposeUnplaceable(job, work, reason, turn);
            _deadlines.Set(id, turn.Now + config.ResendInterval);
            return;
        }

        JobCommand command = startsOnce ? new JobCommand.OnceStarted(id) : new JobCommand.DeadlineReached(id);
        work.IsDeadlineProposed = works.Propose(id, command, turn);
        if (!work.IsDeadlineProposed) _deadlines.Set(id, turn.Now + config.ResendInterval);
    }

    /// <summary>Whether nothing keeps the job's <c>before</c> or <c>after</c> steps from starting.</summary>
    private static bool IsOnceDue(LedgerJob job) => job is { Once.Child: null, IsHeld: false }
        && (job.AwaitsBefore || (job.AwaitsAfter && !job.Slots.Any(slot => slot.IsOpen)));

    /// <summary>Whether even the datacenters that do not answer can send no more load.</summary>
    private bool IsLoadOver(LedgerJob job, JobWork work, Instant now) =>
        job.Slots.All(slot => works.LoadEnds.UntilOf(job, slot, work.Slots[slot.Slot], now) is null);

    private void ProposeUnplaceable(LedgerJob job, JobWork work, string reason, Turn turn) =>
        work.IsUnplaceableProposed = work.IsUnplaceableProposed
            || works.Propose(job.Id, new JobCommand.JobUnplaceable(job.Id, reason), turn);

    /// <summary>Sets or clears the timer that withdraws a job with a pending key.</summary>
    private void FollowWithdrawal(LedgerJob job, Instant now)
    {
        if (job.IsEnded || job.IsCancelling || works.Of(job).IsWithdrawProposed || !IsPending(job))
            _withdrawAt.Remove(job.Id);
        else if (!_withdrawAt.TryGet(job.Id, out _))
            _withdrawAt.Set(
                job.Id, replicas.Clock.EndOf(job.Submitted, config.Idempotency.PendingTtl, now));
    }

    private void OnWithdrawalDue(JobId id, Turn turn)
    {
        if (!jobs.TryGet(id, out var job) || job.IsCancelling || !IsPending(job)) return;
        if (!TryWithdraw(job, $"no datacenter took the job within {config.Idempotency.PendingTtl}", turn))
            _withdrawAt.Set(id, turn.Now + config.ResendInterval);
    }
}
