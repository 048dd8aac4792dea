using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>The closed model: each virtual user begins again when it is done.</summary>
/// <param name="ramp">Says how many users there are to be now, in the datacenter.</param>
/// <param name="share">This machine's users are every n-th one.</param>
internal sealed class UserPlan(LoadMachine load, VuRamp ramp, LoopShare share, Instant end) : ILoadPlan
{
    // A load that ends early looks at so many places in the rest of its ramp or stages.
    private const int PlacesOfRest = 1000;

    private const string SlowNote =
        "an iteration took longer than the pace, so the user's next one began late";

    private static readonly Duration RefusedPause = Duration.FromSeconds(1);

    // How often it looks whether a ramp wants other users. A long load need not look so often.
    private readonly Duration _rampStep =
        Duration.Longer(Duration.FromMilliseconds(5), load.Load.Config.Duration / 10_000);

    private readonly IterationBudget? _budget = load.Load.Budget;

    // With the instant since which each waits for the host. It takes time to start many, which is no lag.
    private readonly Queue<(LoadUser User, Instant Since)> _ready = new();

    // Those that are too many just now, by number.
    private readonly UserQueue<LoadUser> _resting = new();

    // Those that begin again later, by that instant.
    private readonly UserQueue<LoadUser> _delayed = new();
    private readonly IterationPace _pace = new();

    // By number: when the user's run began; null between runs.
    private readonly List<Instant?> _began = [];

    // By number: when the workflow's pace allows the user's next iteration.
    private readonly List<Instant> _due = [];

    // A user counts once, however long it is refused.
    private readonly SortedKeys<int> _everRefused = [];
    private IdleCause _endCause = IdleCause.NoRow;
    private Instant? _followedAt;
    private int _wanted;
    private int _dismissed;
    private int _retired;

    public bool IsOver { get; private set; }

    public int BusyUsers => Started - _dismissed - _retired - _resting.Count - _ready.Count - _delayed.Count;

    public Instant ReadySince => !IsOver && _ready.TryPeek(out var first) ? first.Since : Instant.Never;

    private int Started => _began.Count;

    private UserTimes Times => load.Meter.UserTimes;

    public (Instant Next, TickVerdict Verdict) Start(Instant now)
    {
        if (!IsOver && (now >= end || IsDone(now))) Close(isCutOff: false);
        if (IsOver) return (Instant.Never, TickVerdict.Done);

        Follow(now);
        while (_delayed.KeyMin <= now.Nanoseconds) MakeReady(_delayed.Take());
        if (_ready.TryDequeue(out var first)) Begin(first.User, now);
        if (_ready.Count > 0 || IsDone(now)) return (now, TickVerdict.Done);

        var next = Instant.Sooner(new Instant(_delayed.KeyMin), end);
        return (ramp.IsSteadyAt(now) ? next : Instant.Sooner(next, now + _rampStep), TickVerdict.Done);
    }

    public bool MaySend(Instant now) => !IsOver && now < end;

    public void Free(LoadUser user)
    {
        NoteTrouble(user);
        MakeReady(user);
    }

    public void OnSetUp(LoadUser user) => MakeReady(user);

    public void Retire(LoadUser user)
    {
        _retired++;
        if (user.IsTroubled) _endCause = IdleCause.NoSession;
        Times.Idle(user.Number, user.IsTroubled ? IdleCause.NoSession : IdleCause.NoRow, user.SetupBegan);
    }

    public void Delay(LoadUser user, Duration pause, bool hasMissedSteps)
    {
        NoteTrouble(user);
        var paced = BeganOf(user) + _pace.LeastOfFailed(hasMissedSteps) ?? Instant.Zero;
        _began[user.Number] = null;
        _delayed.Add(user, Instant.Later(load.Now + pause, paced).Nanoseconds);
    }

    public void Refuse(LoadUser user, string limit)
    {
        if (_everRefused.Add(user.Number)) load.Meter.Refuse(limit, 1, load.Now);
        Delay(user, RefusedPause, hasMissedSteps: false);
        Times.Idle(user.Number, IdleCause.NoConnection, load.Now);
    }

    public void Dismiss(LoadUser user, string reason)
    {
        _dismissed++;
        load.Meter.Note(reason);
        // With iterations, the iterations that are left say what is missing.
        if (_budget is not null) _budget.GiveBack();
        else Times.Idle(user.Number, IdleCause.NoRow, load.Now);
    }

    public void Stop()
    {
        if (!IsOver) Close(isCutOff: true);
    }

    private void MakeReady(LoadUser user) => _ready.Enqueue((user, load.Now));

    // An empty run says nothing about how long the target takes.
    private Instant? BeganOf(LoadUser user) => user.WasRunEmpty ? null : _began[user.Number];

    private bool IsDone(Instant now)
    {
        if (_budget?.IsUsedUp == true) return BusyUsers == 0;
        // Those who rest would have nothing left to send either.
        if (_dismissed > 0) return _dismissed + _retired + _resting.Count == Started;
        return _retired > 0 && _retired == Started && ramp.IsSteadyAt(now)
            && share.Of(ramp.StartedAt(now)) == Started;
    }

    private void Begin(LoadUser user, Instant now)
    {
        var pace = load.Load.Config.Pace;
        if (BeganOf(user) is { } began) _pace.Succeeded(now - began);
        if (now - BeganOf(user) > pace) load.MeterAt(now).Tell(SlowNote);
        _began[user.Number] = null;
        if (user.Number >= _wanted) _resting.Add(user, user.Number);
        else if (user.NotBefore > now) _delayed.Add(user, user.NotBefore.Nanoseconds);
        else if (_due[user.Number] > now) _delayed.Add(user, _due[user.Number].Nanoseconds);
        else if (user.NeedsSetup && _budget?.IsUsedUp != true)
        {
            Times.Idle(user.Number, user.IsTroubled ? IdleCause.NoSession : IdleCause.InSetup, now);
            user.SetUp();
        }
        else if (_budget?.TryTake() == false) _dismissed++;
        else
        {
            Times.Resume(user.Number, now);
            (_began[user.Number], _due[user.Number]) = (now, now + pace ?? Instant.Zero);
            user.Begin(load.MeterAt(now));
        }
    }

    private void NoteTrouble(LoadUser user)
    {
        if (user.IsTroubled) Times.Idle(user.Number, IdleCause.NoSession, user.SetupBegan);
    }

    private void Follow(Instant now)
    {
        var wanted = (int)share.Of(ramp.StartedAt(now));
        if (ramp.WasHeld && _followedAt is { } since)
            Times.Lack(IdleCause.HeldBack, Math.Max(0, share.Of(ramp.PlannedAt(now)) - wanted), since, now);
        _followedAt = now;
        if (wanted == _wanted) return;

        _wanted = wanted;
        load.Meter.Users(wanted, now);
        while (Started < wanted)
        {
            _began.Add(null);
            _due.Add(Instant.Zero);
            _ready.Enqueue((load.AddUser(), Instant.Never));
        }

        while (_resting.KeyMin < wanted) MakeReady(_resting.Take());
    }

    private void Close(bool isCutOff)
    {
        IsOver = true;
        var now = load.Now;
        Times.End(Instant.Sooner(now, end), plansTime: _budget is null);
        // What a stop cuts off was never due, and iterations end a load at any time.
        if (isCutOff || _budget is not null || now >= end) return;

        var length = Duration.Longer(new Duration(1), (end - now) / PlacesOfRest);
        for (var from = now; from < end; from += length)
            Times.Lack(_endCause, share.Of(ramp.PlannedAt(from)), from, Instant.Sooner(from + length, end));
    }
}
