using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>When a job's time is over and how it must end, by the manual.</summary>
/// <param name="effort">Null without best effort.</param>
internal sealed class CompletionTruth(int slots, BestEffortSpec? effort, bool isOld, Rules rules)
{
    public const string NotEarly = "no-early-deadline";
    public const string InTime = "deadline-in-time";
    public const string TrueEnd = "true-end";
    public const string EndStays = "end-stays";
    public const string Ends = "job-ends";

    public static readonly Duration Term = Duration.FromSeconds(20);
    public static readonly Duration MaxWait = Duration.FromSeconds(45);

    private static readonly Duration CancelTerm = Duration.FromSeconds(30);

    private readonly Instant?[] _startedAt = new Instant?[slots];
    private readonly bool?[] _hasCompleted = new bool?[slots];

    // What the present leader has heard of each slot, and since when it knows that the results are enough.
    private readonly (Instant At, bool HasEndedLoad)[] _heard = new (Instant, bool)[slots];
    private Instant? _enoughAt;
    private Instant? _cancelledAt;
    private bool _isOver;
    private bool _isDue;
    private JobState? _end;

    // When the leader last learned something. It counts running time and a cancellation from there.
    private Instant _newsAt;

    private Instant Deadline =>
        _cancelledAt + CancelTerm ?? Instant.Sooner(DeadlineFrom(_startedAt), CollectsUntil);

    private Instant CollectsUntil => _enoughAt is not { } since
        ? Instant.Never
        : _heard.Where((_, slot) => _startedAt[slot] is not null && _hasCompleted[slot] is null)
            .Select(heard => Instant.Sooner(
                heard.At + Duration.FromSeconds(15),
                since + Duration.FromSeconds(heard.HasEndedLoad ? 40 : 5)))
            .Aggregate(since, Instant.Later);

    public void OnNewLeader(Instant now)
    {
        _newsAt = now;
        Array.Fill(_heard, (now, false));
        if (_enoughAt is not null) _enoughAt = now;
    }

    public void OnLoadEnded(int slot, Instant now) => _heard[slot] = (now, true);

    public void OnApplied(JobCommand command, WallTime stamp, Instant now)
    {
        _newsAt = now;
        if (command is JobCommand.SlotStarting starting)
        {
            _heard[starting.Slot.Slot] = (now, false);
            _startedAt[starting.Slot.Slot] = Instant.Zero + Duration.FromMilliseconds(stamp.UnixMilliseconds);
        }
        if (command is JobCommand.SlotReported report)
            _hasCompleted[report.Slot.Slot] = report.Outcome.State == SlotState.Completed;
        if (effort is { WaitForAll: false } && _hasCompleted.Count(one => one == true) >= effort.MinDcs)
            _enoughAt ??= now;
        if (command is JobCommand.CancelRequested) _cancelledAt = now;
        _isOver |= command is JobCommand.DeadlineReached or JobCommand.JobUnplaceable;
    }

    public void OnTimeOver(DeadlineEffect effect, Instant now)
    {
        if (now >= Deadline && !_isDue) rules.Spec.Step("DeadlinePasses");
        _isDue |= now >= Deadline;
        if (now < Deadline) rules.Spec.Step("Deadline");
        rules.Require(NotEarly, now >= Deadline, () => $"{effect} comes {Deadline - now} early");
    }

    /// <summary>The log was empty for a second or more.</summary>
    public void OnNothingProposed(Instant now)
    {
        var latest = _cancelledAt is not null ? _newsAt + CancelTerm
            : effort is not null ? Deadline
            : DeadlineFrom([.. _startedAt.Select(at => at is null ? at : _newsAt)]);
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
    }

    private JobState? EndNow()
    {
        var (completed, open) =
            (_hasCompleted.Count(one => one == true), _hasCompleted.Count(one => one is null));
        var (needed, isOver) = (effort?.MinDcs ?? slots, _isOver || open == 0);
        if (_cancelledAt is not null) return isOver ? JobState.Cancelled : null;
        if (completed >= needed)
            return isOver || (isOld && effort is { WaitForAll: false }) ? JobState.Completed : null;
        return isOver || (effort is not null && completed + open < needed) ? JobState.Failed : null;
    }

    private Instant DeadlineFrom(Instant?[] starts)
    {
        var waitsUntil = Instant.Zero + MaxWait;
        return effort is { MinDcs: { } needed }
            ? starts.Where(at => at is not null).Order().ElementAtOrDefault(needed - 1) + Term ?? waitsUntil
            : starts.Where((_, slot) => _hasCompleted[slot] is null).Select(at => at + Term ?? waitsUntil)
                .DefaultIfEmpty(Instant.Zero).Max();
    }
}
