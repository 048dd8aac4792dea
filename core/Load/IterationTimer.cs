using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load;

/// <summary>Follows the iterations of one user, records their waits, and tells exactly once how each has
/// ended. It also times a step with its redirects.</summary>
/// <remarks>An iteration waits for the target during its requests, between its polls, and for a think time
/// that a response gives.</remarks>
internal sealed class IterationTimer(LoadMachine load, Iteration iteration, int user)
{
    // Takes the iteration under way; null if there is none.
    private LoadMeter? _meter;
    private Instant? _lastEnd;
    private long _step;

    // The sum of the waits that have ended, and the start of the next one. A polling loop is one wait.
    private Duration _waited;
    private Instant _waitsFrom;

    // Whether it has a step after the duration.
    private bool _goesOn;
    private bool _isSentAway;
    private bool _isDisconnected;

    /// <summary>When the user's iteration or setup began.</summary>
    public Instant Began { get; private set; }

    /// <summary>Null if the scenario times no groups.</summary>
    public GroupTimer? Groups { get; } = load.Load.Program.GroupNames.IsEmpty ? null : new(load.Load.Program);

    private LoadConfig Config => load.Load.Config;

    private IterationEnd? Failure => iteration.MissedThinking is not null ? IterationEnd.Failed
        : _isDisconnected ? IterationEnd.Disconnected
        : null;

    /// <param name="meter">Null for a setup.</param>
    public void Begin(LoadMeter? meter)
    {
        Invariant.Holds(_meter is null);
        (_meter, Began, _waitsFrom, _lastEnd, _step) = (meter, load.Now, load.Now, null, 0);
        (_waited, _goesOn, _isDisconnected) = (Duration.Zero, false, false);
        if (meter is not null) load.Meter.Iterations.Begin(counts: meter == load.Meter);
    }

    /// <summary>Whether the user may send another request. After the duration, only an iteration may, within
    /// its <c>gracefulStop</c>.</summary>
    public bool MayGoOn(Instant at) => load.Plan.MaySend(at) || (_meter is not null && load.LetsFinish(at));

    /// <summary>A request of the step has ended.</summary>
    public void Add(RequestTiming timing)
    {
        _step += timing.HadConnection ? timing.Elapsed : 0;
        if (timing.Elapsed > WaitStats.StallMin.Nanoseconds) RecordPhases(timing);
    }

    /// <summary>The user has waited so long in its current step, or in its iteration.</summary>
    /// <param name="phase">Null for a whole request.</param>
    public void RecordWait(Phase? phase, Duration length, Instant end)
    {
        // Every request comes here, so this stays small enough to be inlined.
        if (length > WaitStats.StallMin) RecordLongWait(NameStep(phase), phase, length, end);
    }

    /// <summary>A request has ended after so long.</summary>
    public void RecordRequest(
        Duration latency, Instant end, bool hasFailed, long bytes, bool hasLatency = true)
    {
        Groups?.Add(hasLatency ? latency : null, bytes);
        if (hasFailed || latency > WaitStats.StallMin) RecordWaiting(latency, end);
    }

    /// <summary>A parallel request has kept the user waiting. No two of these waits overlap.</summary>
    /// <param name="step">The row whose median says what is long.</param>
    public void RecordParallel(string step, ParallelRequest request)
    {
        var (length, end) = (request.Length, request.EndedAt);
        var isLong = length > WaitStats.StallMin;
        if (isLong) RecordLongWait(step, null, length, end);

        // The timeline has no assets, so they would look like a silence.
        if (request is ParallelStep && (isLong || request.HasFailed)) RecordUserWait(length, end);
    }

    /// <summary>Records a wait that was cut off.</summary>
    public void RecordOpenWait(Phase phase, Duration age, Instant end)
    {
        RecordWait(phase, age, end);
        if (_meter is not null && end > load.CountsFrom)
            load.Meter.Waits.RecordOpen(NameStep(phase), phase, age);
    }

    public void EndStream(LoadMeter meter, StreamSpec stream, Response response, RequestTiming timing)
    {
        // It has waited this long for its first event, and none came.
        if (!timing.HasEvents) EndEventWait(meter, timing, timing.From + response.Latency.Nanoseconds);
        else if (stream.Duration is not null)
            RecordOpenWait(Phase.BetweenEvents, response.At - timing.LastEvent, response.At);
    }

    public void EndEventWait(LoadMeter meter, RequestTiming timing, long at)
    {
        var (phase, nanoseconds) = timing.Event(at);
        meter.TrafficOf(iteration.Index).Record(phase, nanoseconds);
        RecordWait(phase, new Duration(nanoseconds), new Instant(at));
    }

    /// <param name="meter">Has taken the step's last request.</param>
    /// <param name="hasWebSocket">Whether the user holds one while it thinks.</param>
    public void EndStep(LoadMeter meter, Instant at, Duration think, bool hasWebSocket)
    {
        var step = iteration.Current;
        Groups?.EndStep(iteration.HasStepFailed, at);
        if (_step > 0 && step.Step.Request.Redirects > 0)
        {
            meter.TrafficOf(iteration.Index).Record(Phase.WithRedirects, _step);
            RecordWait(Phase.WithRedirects, new Duration(_step), at);
        }
        // A polling loop that fails has waited in vain, like one long request. Its last one counts by itself.
        if (iteration.MissedThinking is not null && step.Step is { Poll: not null, Always: false })
            RecordWait(null, at - _waitsFrom - new Duration(_step), at);
        (_step, _lastEnd) = (0, at);
        if (_meter is null) return;

        var isLast = iteration.IsAtEnd;
        var isTold = iteration.ThinksAsTold;
        if (isLast || step.Loops is [] || !iteration.IsPolling)
        {
            EndWait(at);
            _waitsFrom = isTold ? at : at + think;
        }
        _isSentAway = isTold && think >= Config.Duration && Config is { Vus: not null, IsOnce: false };
        if (_isSentAway) load.Meter.UserTimes.Idle(user, IdleCause.SentAway, at);
        _goesOn |= !isLast && at + think >= load.EndsAt;
        if (isLast && !(hasWebSocket && think > Duration.Zero)) End();
    }

    /// <summary>The server has broken the user's WebSocket.</summary>
    public void Disconnect() => _isDisconnected = true;

    /// <summary>The iteration has no further step. Only the first end of an iteration counts.</summary>
    public void End()
    {
        if (_meter is null) return;
        if (_lastEnd is { } end)
        {
            if (!Config.IsPlain)
            {
                _meter.Runs.Record(Phase.Run, Math.Max(0, (end - Began).Nanoseconds));
                RecordWait(Phase.Run, end - Began, end);
            }
            EndWait(end);
            CountMissedPace(end);
        }
        Close(Failure ?? (_lastEnd is null ? IterationEnd.Empty : IterationEnd.Completed));
    }

    /// <summary>The load has ended before the iteration.</summary>
    /// <param name="isInStep">Whether its current step has not ended.</param>
    /// <param name="hadMore">Whether that step had a further request to send.</param>
    public void Cut(bool isInStep, bool hadMore = false)
    {
        Groups?.Cut();
        var hadStep = iteration.Cut() || hadMore;
        if (hadStep && !iteration.IsInSetup) load.Meter.Tell(NoteCount.CutRun);
        if (_meter is null || !(hadStep || isInStep))
        {
            End();
            return;
        }

        if (!Config.IsPlain) RecordOpenWait(Phase.Run, load.Now - Began, load.Now);
        if (!_isSentAway) EndWait(load.Now);
        CountMissedPace(load.Now);
        Close(Failure ?? IterationEnd.CutOff);
    }

    /// <summary>It cannot send a request. If that is its first one, it never began.</summary>
    public void GiveUp(bool hasSent)
    {
        if (hasSent) Groups?.EndStep(hasFailed: true, load.Now);
        else Groups?.Withdraw();
        if (_meter is not null) Close(hasSent ? IterationEnd.Failed : IterationEnd.Withdrawn);
    }

    private void RecordPhases(RequestTiming timing)
    {
        var at = new Instant(timing.From);
        foreach (var (phase, length) in timing.Phases())
        {
            at += length;
            RecordWait(phase, length, at);
        }
    }

    private void RecordWaiting(Duration latency, Instant end)
    {
        RecordWait(null, latency, end);
        RecordUserWait(latency, end);
    }

    private void RecordUserWait(Duration latency, Instant end)
    {
        if (_meter is not null && Config.Vus is not null) load.Meter.UserTimes.Wait(user, end - latency, end);
    }

    private void RecordLongWait(string step, Phase? phase, Duration length, Instant end)
    {
        if (_meter is null) return;
        var wantedEnd = Instant.Sooner(end, load.Meter.UserTimes.WantedUntil(user));
        var from = end - length - load.BeganAt;
        load.Meter.Waits.Record(step, phase, from, wantedEnd - load.BeganAt);
    }

    private string NameStep(Phase? phase) => phase == Phase.Run ? "" : iteration.Current.Step.Name;

    private void EndWait(Instant at)
    {
        if (at <= _waitsFrom) return;
        _waited += at - _waitsFrom;
        // A stream is meant to last.
        if (Config.Vus is null && iteration.Current.Step.Stream is null)
            load.Backlog.RecordWait(_waitsFrom - load.BeganAt, at - load.BeganAt);
        _waitsFrom = at;
    }

    // With a pace, a user has time to spare, and loses only what the target takes beyond it.
    private void CountMissedPace(Instant at)
    {
        if (Config is not { Pace: { } pace, Vus: not null }) return;
        var delay = Duration.Shorter(at - Began - pace, _waited);
        if (delay > Duration.Zero) load.Meter.UserTimes.Stall(at - delay, at);
    }

    private void Close(IterationEnd end)
    {
        if (_goesOn && Config.Vus is not null && _lastEnd > load.EndsAt)
            load.GraceUsed += Instant.Sooner(_lastEnd.Value, load.CutsOffAt) - load.EndsAt;
        if (Config.Vus is null)
            load.Backlog.RecordIteration(
                Began - load.BeganAt, load.Now - load.BeganAt, isCompleted: end == IterationEnd.Completed);
        load.Meter.Iterations.End(end, Began, counts: _meter == load.Meter);
        _meter = null;
    }
}
