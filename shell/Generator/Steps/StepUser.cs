using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Goes through the steps of a scenario, again and again.</summary>
internal sealed partial class StepUser : LoadUser
{
    // More than a browser opens to one host; further ones replace the oldest.
    private const int ConnectionsMax = 8;

    // A step that can never be sent must not keep a processor busy.
    private const long UnsentPauseNanoseconds = 100_000_000;

    private const string CutNote = "the load ended in the middle of a run, whose later steps were not sent";

    private readonly StepShare _share;
    private readonly ScenarioRun _run;
    private readonly StepExchange _exchange;
    private readonly List<LoadConnection> _connections = [];
    private LoadMeter _meter;
    private long _runs;

    // Runs in a row that had no step to send, the current one included.
    private long _emptyRuns;

    public StepUser(LoadLoop loop, int number, StepShare share)
        : base(loop, number)
    {
        (_share, _meter, _exchange) = (share, loop.Meter, new StepExchange(loop.Host));
        _run = new ScenarioRun(share.Load.Program, share.Parts, note => _meter.Tell(note));
        if (share.Load.Program is { SetupCount: > 0, Scenario: var scenario })
            Session = new UserSession(scenario.SetupAgain, share.UserOf(number));
    }

    public override bool IsOpen => _connections.Exists(connection => connection.IsOpen);

    public override bool WasRunEmpty => _emptyRuns > 0;

    public override bool IsInSetup => _run.IsInSetup;

    protected override (LoadMeter Meter, int Step) Counted => (_meter, _run.Index);

    public override void Begin(long now, LoadMeter meter)
    {
        _meter = meter;
        if (Session is null) _exchange.BeginVisit();
        var number = _share.Next(Number, _runs++);
        _emptyRuns++;
        TellTime();
        // The plan has just allowed the run, so its first step does not ask again.
        if (_run.Begin(number, _share.Load.RowOf)) GoOn(now);
        else Loop.Plan.Dismiss(this, $"{DataSpec.NoRowLeftIn}{_share.Load.UsedUp(number, false)}");
    }

    public override void Wake(long now)
    {
        _meter = MeterAt(now);
        if (!Loop.Plan.MaySend(now)) Abandon();
        GoOn(now);
    }

    public override void Abandon()
    {
        if (_run.Cut() && !_run.IsInSetup) Loop.Meter.Tell(CutNote);
    }

    public override void OnAnswer(int status, long bytes, long latency, long now)
    {
        TellSession(status);
        var isRedirect = _exchange.TakeAnswer(status);
        if (_share.Requests[_run.Index].WebSocket is not null)
        {
            OnHandshake(status, bytes, latency, now);
            return;
        }

        if (isRedirect)
        {
            _meter.Answer(_run.Index, latency, bytes, now);
            ShowAnswer(null, status, bytes, latency, now, []);
            _meter = MeterAt(now);
            Follow(now);
            return;
        }

        // It has waited this long for its first event, and none came.
        if (_run.Current.Step.Stream is not null && !Timing.HasEvents) RecordEvent(Timing.From + latency);
        var verdict = Judge(status, bytes, latency, now);
        // While the user thinks, others need the memory.
        _exchange.Capture.Clear();
        Tell(verdict, latency, bytes, now);
        Think(now);
    }

    public override void OnFailed(string error, long now)
    {
        _meter.Break(_run.Index, error, Timing, now);
        EndUnanswered(error, now);
    }

    public override void OnTimedOut(long waited, long now)
    {
        var error = _isListening ? RequestErrors.NoMessage : RequestErrors.TimedOut;
        _meter.TimeOut(_run.Index, waited, Timing.BodyBytes, now, error);
        EndUnanswered(error, now);
    }

    public override void OnRefused(string limit) => Loop.Plan.Refuse(this, limit);

    public override void OnStopped(bool wasSent)
    {
        _isListening = false;
        if (wasSent) _meter.Unanswered(_run.Index, Timing.BodyBytes);
        else if (!_run.IsInSetup) _meter.Drop(1);
        Abandon();
        Loop.Plan.Free(this);
    }

    private void EndUnanswered(string error, long now)
    {
        // No check holds without an answer.
        _meter.Check(_run.Index, ulong.MaxValue);
        if (_run.Current.Step.Stream is not null && Timing.HadConnection) RecordEvent(Timing.End);
        ShowUnanswered(error, now);
        _isListening = false;
        _run.Fail();
        Think(now);
    }

    private void TellTime()
    {
        if (_share.Load.Program.NeedsTime) _run.Now = Loop.Host.Wall;
    }

    private void GoOn(long now)
    {
        if (!_run.MoveNext())
        {
            if (_webSocket?.TryCloseInOrder() != true) EndRun();
            return;
        }

        (_emptyRuns, _hasExchanged) = (0, false);
        var step = _share.Requests[_run.Index];
        if (step.WebSocket is { Opens: false })
        {
            UseWebSocket(now);
            return;
        }

        if (!_exchange.TryBegin(step, _run.Values, out var fault))
        {
            Give(fault, now);
            return;
        }

        if (step.WebSocket is not null) _key.AddTo(_exchange.Bytes, Loop.Host);
        Send(step, now);
    }

    private void EndRun()
    {
        if (_run.IsInSetup)
        {
            EndSetup();
            return;
        }

        Session?.OnRunEnded();
        if ((_run.MissedThinking ?? RunPace.AfterEmptyRuns(_emptyRuns)) is { } pause)
            Loop.Plan.Delay(this, pause.Nanoseconds, _run.HasMissedSteps);
        else Loop.Plan.Free(this);
    }

    private void Send(StepRequest step, long now)
    {
        var (request, origin) = (_exchange.Request, _exchange.To.Origin);
        request.Bytes = _exchange.Bytes.Written;
        request.IsHead = request.Bytes.Span.StartsWith("HEAD "u8);
        request.ClosesConnection = step.ClosesConnection;
        request.IsHandshake = step.WebSocket is not null;
        request.TimeoutNanoseconds = step.Spec.Timeout.Nanoseconds;
        _exchange.Expect(this, _run);
        _exchange.Capture.WantsBody = _run.Current.NeedsBody;
        _exchange.Capture.WantsStart = _meter.Watch is { } watch && (watch.WantsAll || _run.Current.HasRules);
        var connection = request.IsHandshake ? NewWebSocket(origin) : ConnectionTo(origin);
        if (connection is null)
        {
            Give("too many different hosts", now);
            return;
        }

        // To write the request took time, which is no latency.
        now = Loop.Now;
        connection.Send(request, now, now);
    }

    // What was not sent is no request, and the target's log does not have it.
    private void Give(string fault, long now)
    {
        var error = $"{RequestErrors.NotSent}{_run.Current.Step.Name}: {fault}";
        _meter.Refuse(_run.Index, error);
        ShowUnsent(error, now);
        _run.Fail();
        Loop.Sleep(this, now + Math.Max(_run.Think().Nanoseconds, UnsentPauseNanoseconds));
    }

    private StepVerdict Judge(int status, long bytes, long latency, long now)
    {
        var answer = _exchange.View(status, new Duration(latency));
        var verdict = _run.Take(answer);
        var error = _exchange.ErrorOf(verdict.Error);
        if (error is not null) _run.Fail();
        if (WatchFor(error) is not null)
            ShowAnswer(error, status, bytes, latency, now, _run.Explain(answer, verdict));
        return verdict with { Error = error };
    }

    private void Tell(StepVerdict verdict, long latency, long bytes, long now)
    {
        _meter.Check(_run.Index, verdict.FailedChecks);
        if (verdict.Error is null) _meter.Answer(_run.Index, latency, bytes, now);
        else _meter.Fail(_run.Index, verdict.Error, latency, bytes, now);
    }

    private void Think(long now)
    {
        // After a failed setup, the session says how long the user waits.
        var think = _run is { IsInSetup: true, MissedThinking: not null } ? Duration.Zero : _run.Think();
        // Through the loop's queue also without a pause: requests that fail at once must not nest calls.
        Loop.Sleep(this, now + think.Nanoseconds);
    }

    private void Follow(long now)
    {
        if (!Loop.Plan.MaySend(now))
        {
            if (!_run.IsInSetup) Loop.Meter.Tell(CutNote);
            Loop.Plan.Free(this);
            return;
        }

        _exchange.Follow(_run.Values);
        Send(_share.Requests[_run.Index], now);
    }

    private LoadConnection? ConnectionTo(Origin origin)
    {
        foreach (var known in _connections)
            if (known.Origin == origin) return known;
        var oldest = _connections.Count == ConnectionsMax ? _connections[0] : null;
        if (Loop.AddConnection(origin, this, _share.Http2, oldest) is not { } connection) return null;
        if (oldest is not null) _connections.RemoveAt(0);
        _connections.Add(connection);
        return connection;
    }
}
