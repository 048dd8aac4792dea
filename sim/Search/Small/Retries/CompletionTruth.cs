using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>When a job's time is over and how it must end, by the manual.</summary>
internal sealed class CompletionTruth(CompletionSettings settings, Rules rules)
{
    public const string NotEarly = "no-early-deadline";
    public const string InTime = "deadline-in-time";
    public const string TrueEnd = "true-end";
    public const string EndStays = "end-stays";
    public const string Ends = "job-ends";
    public const string TrueDeadline = "true-deadline";

    public static readonly Duration Term = Duration.FromSeconds(20);
    public static readonly Duration MaxWait = Duration.FromSeconds(45);

    private static readonly Duration CancelTerm = Duration.FromSeconds(30);
    private static readonly Duration AfterWait = Duration.FromMinutes(5);

    private readonly Instant?[] _startedAt = new Instant?[settings.Datacenters];
    private readonly bool?[] _hasCompleted = new bool?[settings.Datacenters];

    // What the present leader has heard of each slot, and since when it knows that the results are enough.
    private readonly HeardSlot[] _heard = new HeardSlot[settings.Datacenters];
    private Instant? _enoughAt;
    private Instant? _cancelledAt;
    private Instant _repeatsUntil;
    private bool _isJudged;
    private bool _isOver;
    private bool _isDue;
    private JobState? _end;

    // When the leader last learned something. It counts a cancellation from there.
    private Instant _newsAt;

    public JobActivity Activity { get; private set; } =
        settings.HasBeforeSteps ? JobActivity.StepsDue : JobActivity.Load;

    /// <summary>Since when the job may wait for cores.</summary>
    public Instant WaitsSince { get; private set; }

    private BestEffortSpec? Effort => settings.Effort;

    private Instant Deadline => Activity switch
    {
        JobActivity.StepsDue => Instant.Zero,
        JobActivity.Paused => Instant.Never,
        JobActivity.Load when _cancelledAt is not null => GetEndOfStop(_cancelledAt.Value),
        JobActivity.Load => Instant.Sooner(GetEndOfLoad(), CollectsUntil),
    };

    private Instant LatestDeadline => _cancelledAt is null ? Deadline : GetEndOfStop(_newsAt);

    private Instant CollectsUntil => _enoughAt is not { } since
        ? Instant.Never
        : _heard.Where((_, slot) => _startedAt[slot] is not null && _hasCompleted[slot] is null)
            .Select(heard => Instant.Sooner(
                heard.At + HeardSlot.SilentAfter,
                since + Duration.FromSeconds(heard.Activity.HasEndedLoad ? 40 : 5)))
            .Aggregate(since, Instant.Later);

    public void OnNewLeader(Instant now)
    {
        _newsAt = now;
        for (var slot = 0; slot < _heard.Length; slot++) _heard[slot] = new HeardSlot(now);
        if (_enoughAt is not null) _enoughAt = now;
        if (_startedAt.Any(at => at is not null)) _repeatsUntil = now + Duration.FromSeconds(5);
    }

    public void OnHeard(int slot, SlotActivity? activity, Instant now) => _heard[slot].Add(activity, now);

    /// <summary>Its <c>before</c> steps run, or it is held after a restore.</summary>
    public void OnPaused() => Activity = JobActivity.Paused;

    /// <summary>No earlier time counts against the job. Its open slots start again.</summary>
    public void OnResumed(Instant now)
    {
        Activity = JobActivity.Load;
        WaitsSince = now;
        for (var slot = 0; slot < _startedAt.Length; slot++)
            _startedAt[slot] = _hasCompleted[slot] is null ? null : now;
        OnNewLeader(now);
    }

    /// <summary>The gate tells a client or a datacenter when the job ends at the latest.</summary>
    public void CompareDeadline(Instant told, Instant now) => rules.Require(
        TrueDeadline,
        Activity == JobActivity.Paused
            ? told > now
            : told >= Deadline && told <= Instant.Later(now, LatestDeadline),
        () => $"the gate names {told} as the deadline; right is {Deadline}");

    public void OnApplied(JobCommand command, WallTime stamp, Instant now)
    {
        _newsAt = now;
        if (command is JobCommand.SlotStarting starting)
        {
            _heard[starting.Slot.Slot] = new HeardSlot(now);
            _startedAt[starting.Slot.Slot] = Instant.Zero + Duration.FromMilliseconds(stamp.UnixMilliseconds);
        }
        if (command is JobCommand.SlotReported report)
        {
            _hasCompleted[report.Slot.Slot] = report.Outcome.State == SlotState.Completed;
            _isJudged |= report.Outcome.Workflows[0].Outcome.IsJudged;
        }
        if (Effort is { WaitForAll: false } && _hasCompleted.Count(one => one == true) >= Effort.MinDcs)
            _enoughAt ??= now;
        if (command is JobCommand.CancelRequested) _cancelledAt = now;
        _isOver |= command is JobCommand.DeadlineReached or JobCommand.JobUnplaceable;
    }

    public void OnTimeOver(DeadlineEffect effect, Instant now)
    {
        if (now >= Deadline && !_isDue) rules.Spec.Step("DeadlinePasses");
        _isDue |= now >= Deadline;
        if (now < Deadline) rules.Spec.Step("Deadline");
        rules.Require(NotEarly, now >= Deadline, () => $"{effect} comes at {now}, before {Deadline}");
    }

    /// <summary>The log was empty for a second or more.</summary>
    public void OnNothingProposed(Instant now)
    {
        var latest = LatestDeadline;
        rules.Require(InTime, now < latest, () => $"nothing is proposed {now - latest} after the deadline");
    }

    /// <summary>Judges the ledger after an entry.</summary>
    public void Judge(LedgerJob job)
    {
        rules.Promises?.Tell<JobEnds>(job.IsEnded ? new JobEnds.Ended(job.Id) : new JobEnds.Accepted(job.Id));
        if (job.IsEnded) rules.Promises?.Tell(new JobEndsOnce.Ended(job.Id, job.State, job.Reason));
        if (_end is { } end)
        {
            rules.Require(
                EndStays, job.State == end, () => $"the job had ended as {end}, and is {job.State} now");
            return;
        }

        _end = EndNow();
        rules.Require(
            TrueEnd, job.IsEnded ? job.State == _end : _end is null,
            () => $"the job is {job.State}, and must be {_end?.ToString() ?? "open"}");
    }

    /// <summary>The ledger has the rest of its state.</summary>
    public void AddTo(ref Fingerprint fingerprint)
    {
        if (_end is not null) return;
        fingerprint.Add(_cancelledAt ?? Instant.Never);
        fingerprint.Add(_newsAt);
        fingerprint.Add(_repeatsUntil);
    }

    private JobState? EndNow()
    {
        var (completed, open) =
            (_hasCompleted.Count(one => one == true), _hasCompleted.Count(one => one is null));
        var (needed, isOver) = (Effort?.MinDcs ?? settings.Datacenters, _isOver || open == 0);
        if (_cancelledAt is not null) return isOver ? JobState.Cancelled : null;
        if (completed >= needed && _isJudged) return isOver ? JobState.Failed : null;
        if (completed >= needed)
            return isOver || (settings.IsOld && Effort is { WaitForAll: false }) ? JobState.Completed : null;
        return isOver || (Effort is not null && completed + open < needed) ? JobState.Failed : null;
    }

    private Instant GetEndOfStop(Instant since) => settings.LoadEnd <= since + AfterWait
        ? Instant.Later(since + CancelTerm, settings.LoadEnd.Value)
        : since + CancelTerm;

    private Instant GetEndOfLoad()
    {
        var waitsUntil = WaitsSince + (settings.IsAfter ? AfterWait : MaxWait);
        var starts = _startedAt.Where(at => at is not null).Order();
        if (Effort is { MinDcs: { } needed })
            return starts.ElementAtOrDefault(needed - 1) + Term is { } end
                ? Instant.Later(end, _repeatsUntil)
                : waitsUntil;
        return Enumerable.Range(0, _heard.Length).Where(slot => _hasCompleted[slot] is null)
            .Select(slot => _startedAt[slot] is { } at
                ? _heard[slot].GetDeadline(waitsUntil, at)
                : waitsUntil)
            .DefaultIfEmpty(Instant.Zero).Max();
    }
}
