using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>When the time of one job is over, on the monotonic clock of its gate.</summary>
/// <remarks>Stamps of the ledger become instants only once, so a jump of the wall clock moves
/// nothing.</remarks>
[Fingerprinted]
internal sealed partial class JobClock(JobTimes job)
{
    private List<SlotClock?> _slots = [];
    private Instant? _waitsUntil;
    private Instant? _cancelUntil;
    private Instant? _loadUntil;
    private Instant? _enoughAt;

    // By how much the job's patience had ended before this clock began.
    private Duration _overdue;

    // Results that came in time may have been lost with the last leader. Datacenters repeat them until then.
    private Instant? _repeatsUntil;

    public JobTimes Job { get; private set; } = job;

    /// <summary>Whether it still waits for its first cores.</summary>
    public bool IsUnstarted =>
        Job is { IsCancelling: false, Activity: not JobActivity.StepsDue }
        && Job.Slots.All(slot => slot.Age is null);

    public SlotClock? Of(int slot, int epoch) =>
        slot < _slots.Count && _slots[slot] is { } clock && clock.Epoch == epoch ? clock : null;

    /// <summary>A clock that can follow the job, and leaves this one as it is.</summary>
    public JobClock Copy()
    {
        var copy = (JobClock)MemberwiseClone();
        copy._slots = [.. _slots];
        return copy;
    }

    /// <summary>Takes the job's new state, and starts the clocks that it lacks.</summary>
    public void Follow(JobTimes job, Instant now)
    {
        _repeatsUntil ??= job.Slots.Any(slot => slot.Age is not null) ? now + BestEffortManager.EndTerm : now;
        // A part that has moved may wait for cores as long as a new job.
        if (job.WaitsSince != Job.WaitsSince) _waitsUntil = null;
        (Job, _loadUntil) = (job, now + job.LoadLeft);
        if (job.Activity != JobActivity.Load || job.IsCancelling) return;
        if (job.IsCollecting) _enoughAt ??= now;
        if (_waitsUntil is null)
        {
            _overdue = Duration.Longer(job.Waited, job.Patience) - job.Patience;
            _waitsUntil = now + (job.Patience + _overdue - job.Waited);
        }

        for (var i = 0; i < job.Slots.Count; i++)
        {
            if (i == _slots.Count) _slots.Add(null);
            var (epoch, age, ran) = job.Slots[i];
            // The ledger forgets the start of a slot with its outcome. This is the latest that it can have
            // been.
            age += ran ?? Duration.Zero;
            // The time since its backup does not count against a job that an operator has resumed.
            if (job.IsRestored && age > job.Waited) age = job.Waited;
            // A new leader cannot know whether the slot has waited since its start, so it assumes not.
            _slots[i] = Of(i, epoch) ?? (age is { } time
                ? new SlotClock(epoch, now, now - time, Duration.Longer(time, _overdue) - _overdue)
                : null);
        }
    }

    /// <summary>A cancellation has its whole term with each leader. The clocks of other gates cannot shorten
    /// it.</summary>
    public void StartCancelTerm(Instant now) => _cancelUntil ??= now + BestEffortManager.CancelTerm;

    /// <summary>The deadline, as known now.</summary>
    public Instant End(Instant now, Duration silentAfter)
    {
        if (Job.Activity == JobActivity.StepsDue) return now;
        // Nothing can be late yet, so this time keeps moving on.
        if (Job.Activity == JobActivity.Paused) return now + Job.Patience + BestEffortManager.CancelTerm;
        if (Job.IsCancelling) return EndOfStop(_cancelUntil ?? now + BestEffortManager.CancelTerm);
        Invariant.Holds(_waitsUntil is not null);
        return Job.BestEffort is { } enough
            ? Instant.Sooner(EndOfBestEffort(enough, _waitsUntil.Value), EndOfCollecting(silentAfter))
            : EndOfSlots(_waitsUntil.Value, silentAfter);
    }

    private Instant EndOfCollecting(Duration silentAfter) => _enoughAt is not { } since
        ? Instant.Never
        : _slots.Where((_, slot) => Job.Slots[slot].Ran is null)
            .Select(slot => slot?.AwaitedUntil(since, silentAfter) ?? since).Aggregate(since, Instant.Later);

    /// <summary>A job that must clean up waits longer for a silent datacenter, if the load there is surely
    /// over within a few minutes.</summary>
    private Instant EndOfStop(Instant term) =>
        _loadUntil > term && _loadUntil <= term + (JobTimes.AfterWaitMin - BestEffortManager.CancelTerm)
            ? _loadUntil.Value
            : term;

    /// <summary>The term counts from when enough datacenters have started.</summary>
    private Instant EndOfBestEffort(EnoughDatacenters enough, Instant waitsUntil)
    {
        var started = _slots.Take(enough.Of).Select(slot => slot?.StartedAt ?? Instant.Never)
            .Order().ElementAt(enough.MinDcs - 1);
        return started == Instant.Never
            ? waitsUntil
            : Instant.Later(started + Job.Term, _repeatsUntil ?? started);
    }

    /// <summary>Each slot has its own deadline; the job ends with the last one.</summary>
    private Instant EndOfSlots(Instant waitsUntil, Duration silentAfter)
    {
        var end = Instant.Zero;
        for (var i = 0; i < _slots.Count; i++)
        {
            if (Job.Slots[i].Ran is not null) continue;
            end = Instant.Later(end, _slots[i]?.EndAfter(Job.Term, waitsUntil, silentAfter) ?? waitsUntil);
        }

        return end;
    }
}
