using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Goes through the steps of a scenario, one request after another. Its plan says when an iteration
/// begins, and its host tells how each <see cref="LoadEffect"/> has ended, exactly once.</summary>
public sealed partial class LoadUser : IRequester
{
    private readonly LoadMachine _load;
    private readonly long _numberInJob;
    private readonly Iteration _iteration;
    private readonly IterationTimer _timer;
    private ParallelSender? _parallel;

    // Takes the request under way.
    private LoadMeter _meter;
    private long _runs;

    // Runs in a row that had no step to send, the current one included.
    private long _emptyRuns;
    private bool _isNewVisitor;

    // Whether a request of the current run has ended.
    private bool _hasSent;

    internal LoadUser(LoadMachine load, int number, long numberInJob)
    {
        (_load, Number, _numberInJob, _meter) = (load, number, numberInJob, load.Meter);
        var program = load.Load.Program;
        _iteration = new Iteration(program, load.Parts, () => _meter) { Clock = () => load.Wall };
        _timer = new IterationTimer(load, _iteration, number);
        Watch = new UserWatch(load, this, _iteration, numberInJob);
        if (program.SetupCount > 0) Session = new UserSession(program.Scenario.SetupAgain, numberInJob);
    }

    /// <summary>Among the users of its machine, from 0.</summary>
    public int Number { get; }

    public int Step => _iteration.Index;

    public IterationTrace? Trace => _iteration.Trace;

    /// <inheritdoc cref="Iteration.Click"/>
    public ClickedRequest? Click => _iteration.Click;

    /// <inheritdoc cref="Iteration.Page"/>
    public PageUrl? Page => _iteration.Page;

    LoadUser IRequester.User => this;

    public IReadOnlyList<string> Values => _iteration.Values;

    /// <summary>Whether it could begin without a new connection when its last request ended.</summary>
    internal bool IsOpen { get; set; }

    public bool MayShowSuccess => Watch.MayShowSuccess;

    internal LoadMeter Meter => _meter;

    internal UserWatch Watch { get; }

    /// <summary>Whether its last iteration had no step to send.</summary>
    internal bool WasRunEmpty => _emptyRuns > 0;

    private ParallelSender Parallel => _parallel ??= new ParallelSender(_load, this, _iteration, _timer);

    private ILoadPlan Plan => _load.Plan;

    /// <summary>Its next request must not use a connection that was opened before this.</summary>
    public Instant ConnectedSince(Instant now) => _load.Load.Config.ConnectedSince(_timer.Began, now);

    /// <summary>Whether it will show a response with this status, if its step judges nothing else.</summary>
    public bool WillShow(int status) => Watch.Wants(_iteration.ErrorOf(status));

    public string? OnBodyWritten(byte[] body) => _iteration.TakeBody(body);

    public void OnTimed(RequestTiming timing, bool isOpen)
    {
        (IsOpen, Watch.Status) = (isOpen, timing.Status);
        _meter.Time(Step, timing, Trace);
        _timer.Add(timing);
    }

    /// <summary>An event of a streamed response has come.</summary>
    public void OnEvent(RequestTiming timing, long at)
    {
        _meter.Event(Step, new Instant(at));
        _timer.EndEventWait(_meter, timing, at);
    }

    /// <summary>Whether its stream ends with this event.</summary>
    public bool IsAwaited(in ResponseView one) => _iteration.IsAwaited(one);

    public void OnRedirected(Response response)
    {
        _load.OnInput(response.At);
        TellSession(response.Status);
        _meter.Respond(Step, response.Latency, response.Bytes, response.At);
        Watch.Log(error: null, response.Latency, response.At);
        _timer.RecordRequest(response.Latency, response.At, hasFailed: false, response.Bytes);
        Watch.ShowResponse(null, response);
        (_meter, _hasSent) = (MeterAt(response.At), true);
        if (_timer.MayGoOn(response.At))
        {
            _load.Emit(LoadAction.Follow, this);
            return;
        }

        _timer.Cut(isInStep: true, hadMore: true);
        Plan.Free(this);
    }

    public void OnResponse(
        Response response, in ResponseView view, ResponseFaults faults, RequestTiming timing)
    {
        _load.OnInput(response.At);
        TellSession(response.Status);
        if (_iteration.Current.Step.Stream is { } stream) _timer.EndStream(_meter, stream, response, timing);
        if (_load.LearnsProtocols) Parallel.Learn(view.Site.ToUrl().Server, timing);
        var assets = _iteration.Current.NeedsPage ? Parallel.FindAssets(view, ref faults) : null;
        var verdict = _iteration.Take(view, isSound: faults.ErrorWith(null) is null);
        verdict = verdict with { Error = faults.ErrorWith(verdict.Error) };
        if (Watch.Wants(verdict.Failure)) Watch.Show(Watch.Seen.Judged(verdict, response, view), response.At);
        Count(verdict, response.Latency, response.Bytes, response.At);
        if (assets is not null && verdict.Error is null) Parallel.SendAssets(assets, response.At);
        else Think(response.At);
    }

    public void OnFailed(string error, RequestTiming timing, Instant at)
    {
        _load.OnInput(at);
        // Without a connection it has no latency: a target that is down must not look fast.
        Duration? latency = timing.HadConnection ? new(timing.Elapsed) : null;
        _meter.Fail(Step, error, latency, timing.BodyBytes, at);
        Watch.Log(error, latency, at);
        _timer.RecordRequest(
            new Duration(timing.Elapsed), at, hasFailed: true, timing.BodyBytes, timing.HadConnection);
        EndUnanswered(error, timing, at);
    }

    public void OnTimedOut(Duration waited, RequestTiming timing, Instant at)
    {
        _load.OnInput(at);
        var error = _isListening ? RequestErrors.NoMessage : RequestErrors.TimedOut;
        _meter.Fail(Step, error, waited, timing.BodyBytes, at);
        Watch.Log(error, waited, at);
        _timer.RecordRequest(waited, at, hasFailed: true, timing.BodyBytes);
        EndUnanswered(error, timing, at);
    }

    public void OnRefused(string limit, Instant now)
    {
        _load.OnInput(now);
        IsOpen = false;
        // Waiting does not help against these, so they fail a setup and use up an iteration.
        var isForbidden = limit is RequestErrors.NotAllowed or RequestErrors.ProxyNotAllowed;
        if (IsInSetup && isForbidden)
        {
            _meter.Refuse(Step, limit, now);
            _iteration.Fail();
            Think(now);
            return;
        }

        if (!IsInSetup)
        {
            if (_hasSent) Session?.OnRunEnded();
            else if (!isForbidden) _load.Load.Budget?.GiveBack();
        }

        _timer.GiveUp(_hasSent);
        Plan.Refuse(this, limit);
    }

    public void OnUnsendable(string fault, Instant now)
    {
        _load.OnInput(now);
        CountUnsent(fault, now);
        _iteration.Fail();
        _timer.Groups?.EndStep(hasFailed: true, now);
        _load.Sleep(this, now + Duration.Longer(_iteration.Think(), IterationPace.AfterUnsent));
    }

    public void OnStopped(bool wasSent, RequestTiming timing)
    {
        _isListening = false;
        if (wasSent) CountUnanswered(timing.BodyBytes, _load.Now);
        else if (!IsInSetup) _meter.Drop(1, _load.Now);
        _timer.Cut(isInStep: true);
        Plan.Free(this);
    }

    /// <param name="meter">Takes the first request of the iteration.</param>
    internal void Begin(LoadMeter meter)
    {
        (_meter, _hasSent) = (meter, false);
        _isNewVisitor |= Session is null;
        var number = new IterationNumber(_numberInJob, _runs++, _load.NextRun());
        _emptyRuns++;
        // The plan has just allowed the iteration, so its first step does not ask again.
        if (!_iteration.Begin(number, _load.Load.RowOf))
        {
            Plan.Dismiss(this, _load.Load.NoRowFor(number, isPerUser: false));
            return;
        }
        _timer.Begin(meter);
        GoOn();
    }

    /// <summary>The time that it wanted to wait is over.</summary>
    internal void Wake()
    {
        if (_parallel?.TryWake() == true) return;
        (_meter, _hasSent) = (MeterAt(_load.Now), true);
        if (!_timer.MayGoOn(_load.Now)) Abandon();
        GoOn();
    }

    /// <summary>The load has ended before the iteration.</summary>
    internal void Abandon()
    {
        if (_parallel?.TryAbandon() != true) _timer.Cut(isInStep: false);
    }

    private void GoOn()
    {
        if (!_iteration.MoveNext())
        {
            _timer.End();
            if (_hasWebSocket) _load.Emit(LoadAction.CloseWebSocket, this);
            else EndRun();
            return;
        }

        (_emptyRuns, HasTalked) = (0, false);
        _timer.Groups?.BeginStep(_iteration, _meter);
        if ((_iteration.Fault ?? _iteration.Current.CheckMessages(Values)) is { } fault)
        {
            OnUnsendable(fault, _load.Now);
            return;
        }

        if (_iteration.Current.IsParallel)
        {
            Parallel.SendSteps();
            return;
        }

        if (_iteration.Current.Step.WebSocket is { } socket)
        {
            if (!socket.Opens)
            {
                UseWebSocket();
                return;
            }

            ReplaceWebSocket();
        }

        Send(this);
    }

    internal void Send(IRequester requester)
    {
        if (_isNewVisitor) _parallel?.BeginVisit();
        _load.Emit(_isNewVisitor ? LoadAction.SendAsNewVisitor : LoadAction.Send, requester);
        _isNewVisitor = false;
    }

    internal void CountUnsent(string fault, Instant now)
    {
        var error = _meter.CountUnsent(Step, fault, isError: _iteration.HasForbiddenClick, now);
        if (_iteration.HasForbiddenClick) Watch.Log(error, latency: null, now);
        if (Watch.Wants(error)) Watch.Show(new SeenRequest(Step, error), now, wasWritten: false);
    }

    private void EndRun()
    {
        if (IsInSetup)
        {
            EndSetup();
            return;
        }

        Session?.OnRunEnded();
        if ((_iteration.MissedThinking ?? IterationPace.AfterEmptyRuns(_emptyRuns)) is { } pause)
            Plan.Delay(this, pause, _iteration.HasMissedSteps);
        else Plan.Free(this);
    }

    private void EndUnanswered(string error, RequestTiming timing, Instant at)
    {
        // No check holds without a response.
        _meter.Check(Step, ulong.MaxValue);
        if (_iteration.Current.Step.Stream is not null && timing.HadConnection)
            _timer.EndEventWait(_meter, timing, timing.End);
        if (Watch.Wants(error)) Watch.Show(Watch.Seen.Unanswered(error), at);
        _isListening = false;
        _iteration.Fail();
        Think(at);
    }

    private void CountUnanswered(long bytes, Instant at, string? softError = null)
    {
        _meter.Unanswered(Step, bytes, at);
        Watch.Log(error: null, latency: null, at, softError);
    }

    private void Count(StepVerdict verdict, Duration latency, long bytes, Instant at)
    {
        _meter.Check(Step, verdict.FailedChecks);
        _timer.RecordRequest(latency, at, hasFailed: verdict.Error is not null, bytes);
        if (verdict.Error is null) _meter.Respond(Step, latency, bytes, at);
        else _meter.Fail(Step, verdict.Error, latency, bytes, at);
        Watch.Log(verdict.Error, latency, at, verdict.SoftError);
    }

    /// <param name="least">It thinks at least so long.</param>
    internal void Think(Instant from, Duration least = default)
    {
        // After a failed setup, the session says how long the user waits.
        var think = IsInSetup && _iteration.MissedThinking is not null ? Duration.Zero : _iteration.Think();
        _timer.EndStep(_meter, from, think, _isWebSocketOpen);
        think = Duration.Longer(think, least);
        // Whatever sends waits for a tick, also without a pause: the host first reads all that has come.
        if (think == Duration.Zero && _iteration.IsAtEnd && !IsInSetup && !_hasWebSocket) EndRun();
        else _load.Sleep(this, from + think);
    }
}
