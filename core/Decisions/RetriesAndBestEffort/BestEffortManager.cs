using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Ends the jobs of a gate when their time is over (AD-44). It runs at a gate, not at a manager
/// node.</summary>
/// <remarks>It only proposes that the deadline has come. <see cref="BestEffortState"/> decides what that
/// means, so the order of the log decides between a result and the deadline.</remarks>
/// <param name="retryInterval">How soon a deadline that could not be proposed is looked at again.</param>
/// <param name="silentAfter">After this time without a report, a datacenter counts as silent.</param>
[Fingerprinted]
public sealed partial class BestEffortManager(
    BestEffortConfig config, Duration retryInterval, Duration silentAfter)
    : IMachine<DeadlineInput, DeadlineEffect, DeadlineVerdict>
{
    /// <summary>How long a datacenter may take to confirm that its slot was cancelled.</summary>
    public static readonly Duration CancelTerm = Duration.FromSeconds(30);

    /// <summary>How long a job with enough results waits for another datacenter that is alive. Loads never
    /// end at the same moment.</summary>
    public static readonly Duration EndTerm = Duration.FromSeconds(5);

    /// <summary>The same for a datacenter that has ended its load. The one whose requests time out is the
    /// last to report, so this exceeds a workflow's default timeout.</summary>
    public static readonly Duration ReportTerm = Duration.FromSeconds(40);

    private readonly ArrivalTable<JobId, JobClock> _clocks = new();
    private readonly DeadlineQueue<JobId> _lookAt = new();

    // Jobs with an entry that is proposed and not committed.
    private readonly SortedKeys<JobId> _expiring = [];
    private readonly SortedKeys<JobId> _cancelling = [];

    public Instant NextDeadline => _lookAt.NextDeadline;

    /// <summary>Its entries that are not committed yet.</summary>
    public int Proposed => _expiring.Count;

    /// <summary>Whether the job has a timer, or the entry of its deadline is on its way.</summary>
    public bool Watches(JobId job) => _lookAt.TryGet(job, out _) || IsExpiring(job);

    public bool IsExpiring(JobId job) => _expiring.Contains(job);

    /// <summary>The job's deadline, as known now. A new leader may not have been told of the job yet.
    /// </summary>
    public Instant GetEnd(JobTimes job, Instant now)
    {
        var clock = _clocks.GetValueOrDefault(job.Id)?.Copy() ?? new JobClock(job);
        clock.Follow(job, now);
        return clock.End(now, silentAfter);
    }

    /// <summary>Null unless this leader knows of the slot's start.</summary>
    public SlotClock? ClockOf(SlotKey slot) => _clocks.GetValueOrDefault(slot.Job)?.Of(slot.Slot, slot.Epoch);

    public DeadlineVerdict Step(DeadlineInput input, Instant now, Outbox<DeadlineEffect> outbox)
    {
        switch (input)
        {
            case DeadlineInput.Changed changed: OnChanged(changed.Job, now); break;
            case DeadlineInput.SlotHeard heard: return OnSlotHeard(heard, now);
            case DeadlineInput.CancelProposed cancel: _cancelling.Add(cancel.Job); break;
            case DeadlineInput.CancelCommitted cancel: _cancelling.Remove(cancel.Job); break;
            case DeadlineInput.DeadlineCommitted committed: _expiring.Remove(committed.Job); break;
            case DeadlineInput.NotProposed refused: OnNotProposed(refused.Job, now); break;
            case DeadlineInput.Ended ended: _lookAt.Remove(ended.Job); break;
            case DeadlineInput.Left left: OnLeft(left.Job); break;
            case DeadlineInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return DeadlineVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_expiring.All(_clocks.ContainsKey));
        // So a deadline is proposed only once at a time.
        Invariant.Holds(_expiring.All(job => !_lookAt.TryGet(job, out _)));
    }

    private void OnChanged(JobTimes job, Instant now)
    {
        // The commit of that entry changes the job again.
        if (IsExpiring(job.Id)) return;
        if (!_clocks.TryGetValue(job.Id, out var clock)) _clocks.Add(job.Id, clock = new JobClock(job));
        clock.Follow(job, now);
        if (job.IsCancelling) clock.StartCancelTerm(now);
        LookAt(job, clock.End(now, silentAfter), now);
    }

    private DeadlineVerdict OnSlotHeard(DeadlineInput.SlotHeard heard, Instant now)
    {
        if (ClockOf(heard.Slot) is not { } clock) return DeadlineVerdict.Unknown;
        clock.Hear(heard.Activity, now);
        return DeadlineVerdict.Accepted;
    }

    private void OnNotProposed(JobId job, Instant now)
    {
        Invariant.Holds(_expiring.Remove(job));
        _lookAt.Set(job, now + retryInterval);
    }

    private void OnLeft(JobId job)
    {
        _clocks.Remove(job);
        _lookAt.Remove(job);
        _expiring.Remove(job);
        _cancelling.Remove(job);
    }

    private void OnTick(Instant now, Outbox<DeadlineEffect> outbox)
    {
        while (_lookAt.TryPop(now, out var job)) OnDue(_clocks[job], now, outbox);
    }

    private void OnDue(JobClock clock, Instant now, Outbox<DeadlineEffect> outbox)
    {
        var job = clock.Job;
        // If the deadline followed the cancellation in the log, it would end the cancellation's term at once.
        var deadline = _cancelling.Contains(job.Id) ? now + retryInterval : clock.End(now, silentAfter);
        if (now < deadline)
        {
            LookAt(job, deadline, now);
        }
        else if (clock.IsUnstarted)
        {
            _lookAt.Set(job.Id, now + retryInterval);
            outbox.Emit(new DeadlineEffect.GiveUp(job.Id, job.Patience));
        }
        else
        {
            Invariant.Holds(_expiring.Add(job.Id));
            outbox.Emit(new DeadlineEffect.ProposeDeadline(job.Id));
        }
    }

    private void LookAt(JobTimes job, Instant deadline, Instant now) =>
        _lookAt.Set(job.Id, job.IsWatched ? Instant.Sooner(deadline, now + config.CheckInterval) : deadline);
}
