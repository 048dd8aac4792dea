using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load;

/// <summary>What a tick asks of its host.</summary>
public enum TickVerdict : byte
{
    /// <summary>Tick again when <see cref="LoadMachine.NextDeadline"/> is due.</summary>
    Done,

    /// <summary>It has asked for a new connection. Read the responses that are there before the next tick:
    /// they may free users, and a target that gets hundreds of connections at once refuses some for seconds.
    /// </summary>
    ReadFirst,
}

/// <summary>Makes a share of one worker's load: begins or drops each run, takes users through their steps,
/// and counts. One loop of a host runs it.</summary>
/// <remarks>Time comes in through <see cref="Tick"/>, and the end of each <see cref="LoadEffect"/> through
/// its <see cref="IRequester"/>. Inputs are methods, because a response is a view of the host's memory.
/// </remarks>
public sealed class LoadMachine
{
    private readonly LoopShare _share;
    private readonly VuRamp _ramp;

    // One loop for each core does. Else one stall of a thread would count once for each of its loops.
    private readonly bool _measuresLag;
    private readonly UserQueue<LoadUser> _thinking = new();

    // Takes what begins in the warm-up.
    private readonly LoadMeter _ignored;
    private readonly Stack<int> _freeLanes = new();
    private int _lanes;
    private ILoadPlan? _plan;
    private Instant _planDeadline = Instant.Never;
    private Instant? _endedAt;
    private int _users;
    private long _runs;
    private long _lastRun = -1;
    private Instant _tickedAt;
    private Instant _sentAt;
    private bool _hasSentSinceTick;
    private bool _isCutOff;

    /// <param name="loop">Its number among the <paramref name="loops"/> machines of the load.</param>
    /// <param name="parts">Only for this machine.</param>
    /// <param name="outbox">Gets the effects of all inputs.</param>
    /// <param name="timerSlack">How late the host's timers are when it is idle.</param>
    public LoadMachine(
        SharedLoad load, int loop, int loops, ResponseParts parts, Outbox<LoadEffect> outbox,
        Duration timerSlack = default)
    {
        (Load, Parts, Outbox, _share) = (load, parts, outbox, load.Config.Place.ShareOf(loop, loops));
        var (config, steps) = (load.Config, load.Program.Scenario.Steps);
        _measuresLag = loop < config.Cores;
        _ramp = new VuRamp(config.Ramp, config.Vus ?? 0, config.Curve);
        var watch = config.IsOnce || config.KeepsFailures ? new RequestWatch(wantsAll: config.IsOnce) : null;
        Meter = new LoadMeter(steps, watch)
        {
            TimerSlack = timerSlack,
            Waits = new(config.UserTimes),
            Stages = config.Stages.Names is [] ? null : new StageMeter(config.Stages, steps, config.WarmUp),
        };
        Backlog = new BacklogRecorder(config.ConstantRates, config.Duration);
        _ignored = config.WarmUp > Duration.Zero ? new LoadMeter(steps) : Meter;
        KeepsMessages = steps.Any(step => step.WebSocket is { Sends.Count: 0, Awaits: not null });
        Heartbeats =
        [
            .. steps.Select((step, number) =>
                step.WebSocket?.Heartbeat is { } heartbeat ? new HeartbeatAnswer(heartbeat, number) : null),
        ];
        LearnsProtocols = load.Program.Scenario is { Version: HttpVersion.Auto, HasParallelRequests: true };
    }

    /// <summary>When it needs its next tick. An earlier one does no harm.</summary>
    public Instant NextDeadline => Instant.Sooner(
        Instant.Sooner(_planDeadline, new Instant(_thinking.KeyMin)),
        _plan?.IsOver == true && !IsOver ? CutsOffAt : Instant.Never);

    /// <summary>Whether it sends nothing more. The host calls <see cref="End"/> once its requests have ended.
    /// </summary>
    public bool IsOver => Plan.IsOver && (Meter.Iterations.Open == 0 || !LetsFinish(Now));

    /// <inheritdoc cref="ILoadPlan.BusyUsers"/>
    public int BusyUsers => Plan.BusyUsers;

    /// <summary>Null unless somebody wants single requests. Set it before <see cref="Begin"/>.</summary>
    public RequestLog? Log { get; set; }

    internal SharedLoad Load { get; }

    internal ResponseParts Parts { get; }

    internal Outbox<LoadEffect> Outbox { get; }

    internal LoadMeter Meter { get; }

    internal BacklogRecorder Backlog { get; }

    internal ILoadPlan Plan => _plan!;

    /// <summary>The latest instant of all inputs. A response can have come before it.</summary>
    internal Instant Now { get; private set; }

    internal WallTime Wall { get; private set; }

    internal Instant BeganAt { get; private set; }

    /// <summary>What begins before does not count.</summary>
    internal Instant CountsFrom { get; private set; }

    /// <summary>The end of its duration.</summary>
    internal Instant EndsAt { get; private set; }

    /// <summary>The end of its <c>gracefulStop</c>.</summary>
    internal Instant CutsOffAt => EndsAt + Load.Config.GracefulStop;

    /// <summary>When the iteration after its last one is due; never without a rate.</summary>
    internal Instant NextDue { get; set; } = Instant.Never;

    /// <summary>For how long its <c>vus</c> went on after the duration, all together. That is load too.
    /// </summary>
    internal Duration GraceUsed { get; set; }

    /// <summary>Whether a step takes messages of a WebSocket that came before it.</summary>
    internal bool KeepsMessages { get; }

    /// <summary>By step.</summary>
    internal IReadOnlyList<HeartbeatAnswer?> Heartbeats { get; }

    /// <summary>Whether users must find out how many requests each server takes at once.</summary>
    internal bool LearnsProtocols { get; }

    internal bool HasSetupFailed { get; set; }

    /// <summary>The load begins. All machines of a load get the same instant.</summary>
    /// <param name="wall">Null records no timeline.</param>
    public void Begin(Instant now, WallTime? wall)
    {
        var config = Load.Config;
        (Now, _planDeadline, CountsFrom, EndsAt) = (now, now, now + config.WarmUp, now + config.Duration);
        BeganAt = now;
        Meter.Begin(wall + config.WarmUp, CountsFrom);
        Log?.Begin(now, wall ?? default);
        _ramp.Begin(now);
        _plan = config.IsOnce ? new SingleIterationPlan(this)
            : config.RateMillis is not { } rate ? new UserPlan(this, _ramp, PlannedShare, EndsAt)
            : new RatePlan(this, new ArrivalTimes(rate, now, config.Curve), PlannedShare, EndsAt);
    }

    /// <summary>Lets one user go on and begins one run, if they are due. So the host can send each request
    /// before it tells the time again.</summary>
    /// <param name="wall">Only if the scenario needs the time.</param>
    public TickVerdict Tick(Instant now, WallTime wall)
    {
        (Now, Wall, _tickedAt) = (Instant.Later(Now, now), wall, now);
        // Users whose runs end here come first, as the plan begins their next ones.
        for (var effects = Outbox.Count; _thinking.KeyMin <= Now.Nanoseconds && Outbox.Count == effects;)
            _thinking.Take().Wake();
        (_planDeadline, var verdict) = Plan.Start(Now);
        // A response tells when it arrived. A late host sends the next request only now.
        if (_hasSentSinceTick) (_sentAt, _hasSentSinceTick) = (Now, false);
        return verdict;
    }

    /// <summary>While the worker's guard holds the ramp, no further user starts.</summary>
    public void Hold(bool isHeld, Instant now)
    {
        if (isHeld) _ramp.Hold(now);
        else _ramp.Resume(now);
    }

    /// <summary>The host was so late in something that only depended on itself.</summary>
    /// <remarks>A host that reads in time can still be behind with sending. Its users then queue here, and
    /// the target sees only a few of them at once.</remarks>
    public void OnLag(Duration lag)
    {
        if (!_measuresLag) return;
        var due = Instant.Sooner(Plan.ReadySince, new Instant(_thinking.KeyMin));
        Meter.Lag(due < _tickedAt ? Duration.Longer(lag, _tickedAt - due) : lag);
    }

    /// <summary>The host has a note for the result.</summary>
    public void OnNote(string note) => Meter.Tell(note);

    /// <summary>Cuts the load off. The host then stops each request under way.</summary>
    public void Stop(Instant now)
    {
        OnInput(now);
        _isCutOff = true;
        Plan.Stop();
    }

    /// <summary>It <see cref="IsOver"/>, and no request is under way.</summary>
    public void End(Instant now)
    {
        Invariant.Holds(IsOver);
        Now = Instant.Later(Now, now);
        while (_thinking.Count > 0) _thinking.Take().Abandon();
        Invariant.Holds(Meter.Iterations.Open == 0);
        _endedAt = now;
    }

    /// <summary>What it has counted so far. The latencies that this tells as recent are not recent any more.
    /// </summary>
    public LoadNumbers Numbers(Instant now) => new(
        Meter.Copy(now, _endedAt is null ? BusyUsers : null, Backlog.ToStats(Reached - BeganAt)),
        // The wait for the last responses is no load.
        Duration.Longer(Duration.Zero, Instant.Sooner(now, LoadEndsAt) - CountsFrom)
            + (GraceUsed / Math.Max(1, _users)),
        _lastRun < 0 ? 0 : (_lastRun / Load.Config.Place.Parts) + 1, HasSetupFailed,
        _isCutOff || _endedAt is null ? null : _endedAt >= EndsAt);

    /// <summary>An input can free a user, so the plan is asked again.</summary>
    internal void OnInput(Instant at) => _planDeadline = Now = Instant.Later(Now, at);

    /// <summary>Whether iterations that have begun may go on.</summary>
    internal bool LetsFinish(Instant at) => !_isCutOff && at < CutsOffAt;

    /// <summary>Takes what begins at an instant.</summary>
    internal LoadMeter MeterAt(Instant at) => at >= CountsFrom ? Meter : _ignored;

    internal void Emit(LoadAction action, IRequester requester)
    {
        if (action != LoadAction.CloseWebSocket) (_sentAt, _hasSentSinceTick) = (Now, true);
        Outbox.Emit(new LoadEffect(action, requester));
    }

    internal void Show(
        IRequester requester, SeenRequest seen, Instant at, bool wasWritten,
        IReadOnlyList<string>? messageValues = null)
    {
        var shown = new ShownRequest(seen, Duration.Longer(Duration.Zero, at - CountsFrom), wasWritten);
        Outbox.Emit(new LoadEffect(LoadAction.Show, requester, shown with { MessageValues = messageValues }));
    }

    /// <inheritdoc cref="ParallelRequest.Lane"/>
    internal int TakeLane() => _freeLanes.TryPop(out var lane) ? lane : _lanes++;

    internal void FreeLane(int lane) => _freeLanes.Push(lane);

    // The later steps of the last iterations are load too, or the rate would be one that no target got.
    private Instant LoadEndsAt =>
        Load.Budget?.IsUsedUp == true ? Instant.Sooner(Instant.Later(NextDue, _sentAt), EndsAt) : EndsAt;

    // A machine that ends early by itself has no open iteration for the rest of the duration.
    private Instant Reached => _endedAt is null || _isCutOff ? Now : EndsAt;

    private LoopShare PlannedShare => _share with { Within = Load.Config.Place.OfTotal };

    internal LoadUser AddUser() =>
        new(this, _users, Load.Config.Place.NumberOf(_share.NumberOf(_users++)));

    /// <summary>Wakes the user at an instant, unless the load is over by then.</summary>
    internal void Sleep(LoadUser user, Instant until) => _thinking.Add(user, until.Nanoseconds);

    /// <summary>The number of a new run, unique in the job.</summary>
    internal long NextRun()
    {
        var place = Load.Config.Place;
        _lastRun = (Load.NextCounted() * place.Parts) + place.Part ?? _share.NumberOf(_runs++);
        return place.NumberOf((Load.Config.FirstRun * place.Parts) + _lastRun);
    }
}
