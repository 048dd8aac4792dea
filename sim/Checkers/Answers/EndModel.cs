using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>How a job must end, from the results of its datacenters, its deadline and its cancellations.
/// </summary>
internal sealed class EndModel
{
    // For the entry of a deadline, and for the last results of a best-effort job.
    private static readonly Duration EndsWithin = Duration.FromSeconds(8);
    private static readonly Duration Rounding = Duration.FromMilliseconds(2);

    private readonly JobJudge _judge;
    private readonly JobStatus _job;
    private readonly int _needed;
    private readonly int _completed;
    private readonly int _open;
    private readonly bool _isRejected;

    public EndModel(JobJudge judge)
    {
        _judge = judge;
        _job = judge.Job;
        var count = _job.Spec.Datacenters.Count;
        var settings = judge.World.Plan.Options.Gate.BestEffort;
        _needed = IsBestEffort
            ? Math.Min(_job.Spec.BestEffort!.MinDcs ?? settings.DefaultMinDcs, count)
            : count;
        var parts = _job.Slots.Where(slot => !judge.HasHeir(slot))
            .Select(slot => judge.IsLate(slot) ? null : slot.Outcome);
        _completed = parts.Count(outcome => outcome?.State == SlotState.Completed);
        _open = parts.Count(outcome => outcome is null);
        // A tool that was killed has said nothing about the target.
        _isRejected = parts.Any(outcome => outcome?.State == SlotState.Failed
            && outcome.Workflows.Any(one => one.Outcome is { IsJudged: true, ExitCode: <= 128 or > 192 }));
    }

    private bool IsBestEffort => _job.Spec.BestEffort is { Enabled: true };

    private bool WaitsForAll => _job.Spec.BestEffort is { WaitForAll: true };

    private bool HasStarted => _judge.History.Slots.Values.Any(slot => slot.StartedAt != Instant.Never);

    private Instant EndedAt => Instant.Sooner(_judge.History.EndedAt, _judge.World.Now);

    /// <param name="completion">Null if the answer does not tell it.</param>
    public void Compare(CompletionReason? completion)
    {
        var found = _judge.Found;
        found.Subject = $"the job, {_job.State} ({_job.Reason}) with {_completed} of {_needed} datacenters,";
        if (_job.State == JobState.Cancelled)
        {
            if (!MayBeCancelled) found.Add("was cancelled by nobody");
            return;
        }

        if (_judge.History.IsCancelPromised && !_judge.IsBroken) found.Add("was said to be cancelled");
        var hasFailedApart = _judge.IsBroken || _job.Before is { State: not BeforeAfterState.Completed }
            || (!HasStarted && _completed == 0);
        if (hasFailedApart && _job.State == JobState.Failed) return;

        var isComplete = _completed >= _needed && !_isRejected;
        found.CompareExactly("the state", _job.State, isComplete ? JobState.Completed : JobState.Failed);
        var isDue = MayBeDue();
        var right = _open == 0 ? CompletionReason.AllDcsReported
            : IsBestEffort && _completed >= _needed && (!WaitsForAll || isDue)
                ? CompletionReason.MinDcsReached
            : IsBestEffort && _completed + _open < _needed ? CompletionReason.MinDcsUnreachable
            : CompletionReason.DeadlineExpired;
        if (right == CompletionReason.DeadlineExpired && !isDue)
            found.Add($"has ended before its deadline of {Deadline}");
        // A job that gives up its wait has no completion.
        if (completion is not null
            && (completion, right) != (CompletionReason.Waiting, CompletionReason.DeadlineExpired))
            found.CompareExactly("the completion", completion, right);
        if (EndedAt > FindLatestEnd()) found.Add($"has ended at {EndedAt}, long after its deadline");
    }

    // A job with a key is withdrawn if no datacenter takes it in time.
    private bool MayBeCancelled => _judge.History.IsCancelAsked || !HasStarted
        || (_job.IsAborted && _job.Spec.Thresholds.Any(threshold => threshold.Abort))
        || _job.Slots.Any(slot => _judge.Recorder.HasLoadStop(slot.Datacenter));

    /// <summary>When enough datacenters had got so far; null if they have not.</summary>
    private Instant? FindStart(Func<SlotHistory, Instant> timeOf) => _judge.History.Slots
        .Where(slot => slot.Key.Slot < _job.Spec.Datacenters.Count)
        .GroupBy(slot => slot.Key.Slot, slot => timeOf(slot.Value)).Select(times => (Instant?)times.Min())
        .Where(at => at < EndedAt).Order().ElementAtOrDefault(_needed - 1);

    /// <summary>The deadline counts from when enough datacenters have started. Until then the job waits, for
    /// <c>maxWait</c> at most.</summary>
    private bool MayBeDue()
    {
        if (_judge.HasWrongClock) return true;
        var settings = _judge.World.Plan.Options.Gate;
        var waitsUntil = _judge.AskedAt + (_job.Spec.MaxWait ?? settings.Capacity.JobMaxWait);
        // It also waits for cores after its start, whenever nothing of it runs.
        return FindStart(slot => slot.ReservedAt) + Deadline + MeasureShortestWait() - Rounding <= EndedAt
            || _job.Slots.Any(slot => waitsUntil + MeasureLongestRun(slot) - Rounding <= EndedAt);
    }

    /// <summary>Without best effort, the time limit stands still while a workflow waits for cores.</summary>
    private Duration MeasureShortestWait() => IsBestEffort
        ? Duration.Zero
        : _judge.History.Slots.Values.Where(slot => slot.StartedAt != Instant.Never)
            .Where(slot => !slot.IsTaken || slot.IsLate).Select(slot => slot.Waited).DefaultIfEmpty().Min();

    /// <summary>A gate learns of a run with the next report of progress. A datacenter that falls silent while
    /// it waits for cores cannot tell of it at all.</summary>
    private Duration MeasureLongestRun(SlotStatus slot)
    {
        var longest = _judge.World.Processes.Of(_job.Id, slot.Datacenter)
            .Where(process => process is { ExitCode: 0, IsStopped: false } && process.EndedAt < EndedAt)
            .Select(process => process.EndedAt - process.StartedAt).DefaultIfEmpty().Max();
        var silence = _judge.FindCalmStart(_judge.AskedAt, Scope.WayTo(slot.Datacenter)) - _judge.AskedAt;
        var interval = ProgressPace.IntervalOf(_job.Spec.Workflows.Count * _job.Spec.Datacenters.Count);
        return Duration.Longer(longest - silence - interval, Duration.Zero);
    }

    /// <summary>Without a deadline of its own, a job has at least the time of its longest workflow.</summary>
    private Duration Deadline
    {
        get
        {
            var gate = _judge.World.Plan.Options.Gate;
            var longest = _job.Spec.Workflows.Max(one => one.Duration + one.Timeout);
            if (!IsBestEffort) return longest + gate.DefaultDeadlineAllowance;
            if (_job.Spec.BestEffort!.Deadline is { } own)
                return Duration.Shorter(own, gate.BestEffort.DeadlineMax);
            return gate.BestEffort.DefaultDeadline is { Nanoseconds: > 0 } usual
                ? usual
                : longest + Duration.FromMinutes(1);
        }
    }

    // The steps after the load have a deadline of their own.
    private Instant FindLatestEnd() =>
        IsBestEffort && _job is { Spec.BestEffort.Deadline: { } own, After: null } && !_judge.HasWrongClock
        && FindStart(slot => slot.StartedAt) is { } start
            ? _judge.FindCalmStart(start, Scope.Gates) + own + EndsWithin
            : Instant.Never;
}
