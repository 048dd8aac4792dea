using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Follows the iterations of one user, and tells exactly once how each has ended. It also times a
/// step with its redirects.</summary>
/// <remarks>An iteration waits for the target during its requests, between its polls, and for a think time
/// that a response gives. One that the end cuts off is unfinished if it would have ended by then with
/// the usual wait.</remarks>
internal sealed class IterationTimer(LoadMachine load, Iteration iteration)
{
    // Takes the iteration under way; null if there is none.
    private LoadMeter? _meter;
    private Instant? _lastEnd;
    private long _step;
    private Duration _waited;

    // When its think time is over.
    private Instant _waitsFrom;

    // All steps of a loop count as its first one.
    private (int Step, Duration Waited) _current;
    private (int Step, Duration Waited) _slowest;

    // By how much it was behind when the duration ended; null before that.
    private Duration? _overdue;

    // Whether it has a step after the duration.
    private bool _goesOn;
    private bool _isSentAway;

    /// <summary>When the user's iteration or setup began.</summary>
    public Instant Began { get; private set; }

    private IterationMeter Iterations => load.Meter.Iterations;

    private bool HasFailed => iteration.MissedThinking is not null;

    /// <param name="meter">Null for a setup.</param>
    public void Begin(LoadMeter? meter)
    {
        Invariant.Holds(_meter is null);
        (_meter, Began, _waitsFrom, _lastEnd, _step) = (meter, load.Now, load.Now, null, 0);
        (_waited, _current, _slowest, _overdue, _goesOn) = (default, default, default, null, false);
        if (meter is not null) Iterations.Begin(counts: meter == load.Meter);
    }

    /// <summary>Whether the user may send another request. After the duration, only an iteration may, within
    /// its <c>gracefulStop</c>.</summary>
    public bool MayGoOn(Instant at) => load.Plan.MaySend(at) || (_meter is not null && load.LetsFinish(at));

    /// <summary>A request of the step has ended.</summary>
    public void Add(RequestTiming timing) => _step += timing.HadConnection ? timing.Elapsed : 0;

    /// <param name="meter">Has taken the step's last request.</param>
    public void EndStep(LoadMeter meter, Instant at, Duration think)
    {
        var step = iteration.Current;
        if (_step > 0 && step.Step.Request.Redirects > 0)
            meter.TrafficOf(iteration.Index).Record(Phase.WithRedirects, _step);
        (_step, _lastEnd) = (0, at);
        if (_meter is null) return;

        var first = step.Loops.FirstOrDefault(loop => loop.Spec.HasRounds)?.Start ?? iteration.Index;
        var waited = at - _waitsFrom;
        _current = (first, first == _current.Step ? _current.Waited + waited : waited);
        if (_current.Waited > _slowest.Waited) _slowest = _current;
        _waited += waited;
        // A user whom the last response sends away is missing until that pause is over.
        _isSentAway = iteration.IsAtEnd && iteration.ThinksAsTold && think > Duration.Zero
            && load.Load.Config.Vus is not null;
        var isLast = iteration.IsAtEnd && !_isSentAway;
        var waitsOn = iteration.ThinksAsTold || (step.Loops is not [] && iteration.IsPolling);
        _waitsFrom = isLast || waitsOn ? at : at + think;
        if ((isLast ? at : at + think) >= load.EndsAt)
        {
            _goesOn |= !iteration.IsAtEnd;
            // A rate has sent its last request in time, however late the response is.
            if (_goesOn || load.Load.Config.Vus is not null)
                _overdue ??= Iterations.KnowsUsual || _isSentAway ? DelayAt(load.EndsAt) : Duration.Zero;
        }
        if (isLast) End();
    }

    /// <summary>The iteration has no further step. Only the first end of an iteration counts.</summary>
    public void End()
    {
        if (_meter is null) return;
        var overdue = _overdue ?? Duration.Zero;
        if (_lastEnd is { } end)
        {
            Time(end, isWhole: true);
            if (_isSentAway) (_waited, end) = (_waited + (load.Now - end), load.Now);
            if (HasFailed) Stall(Iterations.Excess(_slowest.Step, _waited), end);
            else Stall(overdue, Instant.Sooner(end, load.EndsAt), isLate: overdue > Duration.Zero);
            if (!HasFailed && overdue == Duration.Zero) Iterations.Learn(_slowest.Step, _waited, Began);
        }
        Close(HasFailed ? IterationEnd.Failed
            : _lastEnd is null ? IterationEnd.Empty
            : overdue > Duration.Zero ? IterationEnd.Overdue
            : IterationEnd.Completed);
    }

    /// <summary>The load has ended before the iteration.</summary>
    /// <param name="isInStep">Whether its current step has not ended.</param>
    /// <param name="isRedirected">Whether that step had a further request to send.</param>
    public void Cut(bool isInStep, bool isRedirected = false)
    {
        var hadStep = iteration.Cut() || isRedirected;
        if (hadStep && !iteration.IsInSetup) load.Meter.Tell(NoteCount.CutRun);
        if (_meter is null || !(hadStep || isInStep))
        {
            End();
            return;
        }

        var at = Instant.Sooner(load.Now, load.CutsOffAt);
        var delay = DelayAt(at);
        Time(load.Now, isWhole: false);
        Stall(delay, at, isLate: !HasFailed && delay > Duration.Zero);
        Close(HasFailed ? IterationEnd.Failed
            : delay > Duration.Zero ? IterationEnd.Unfinished
            : IterationEnd.CutOff);
    }

    /// <summary>It cannot send a request. If that is its first one, it never began.</summary>
    public void GiveUp(bool hasSent)
    {
        if (_meter is not null) Close(hasSent ? IterationEnd.Failed : IterationEnd.Withdrawn);
    }

    // For how long it would have been over, with the usual wait.
    private Duration DelayAt(Instant at) =>
        Iterations.Excess(_slowest.Step, _waited + (at - _waitsFrom) - iteration.ThinkingAhead());

    // With a pace, a user has time to spare, and loses only what the target takes beyond it. But the plan is
    // iterations, so one that is unfinished or overdue loses all its time.
    private void Stall(Duration delay, Instant at, bool isLate = false)
    {
        var config = load.Load.Config;
        if (config.Pace is { } pace)
            delay = isLate ? at - Began : Duration.Shorter(at - Began - pace, _waited);
        if (delay > Duration.Zero && config.Vus is not null) load.Meter.UserTimes.Stall(at - delay, at);
    }

    // What the end cuts off would make iterations look short, unless it is longer than all whole ones.
    private void Time(Instant end, bool isWhole)
    {
        if (load.Load.Config.IsPlain) return;
        var (meter, length) = (_meter!, Math.Max(0, (end - Began).Nanoseconds));
        if (isWhole) meter.LongestRun = Math.Max(meter.LongestRun ?? 0, length);
        if (isWhole || length > meter.LongestRun) meter.Runs.Record(Phase.Run, length);
    }

    private void Close(IterationEnd end)
    {
        if (_goesOn && load.Load.Config.Vus is not null && _lastEnd > load.EndsAt)
            load.GraceUsed += Instant.Sooner(_lastEnd.Value, load.CutsOffAt) - load.EndsAt;
        Iterations.End(end, Began, counts: _meter == load.Meter);
        _meter = null;
    }
}
