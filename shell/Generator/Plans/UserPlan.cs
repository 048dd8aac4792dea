using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>The closed model: each virtual user begins again when it is done.</summary>
/// <param name="ramp">Says how many users there are to be now, in all loops.</param>
/// <param name="share">This loop's users are every n-th one.</param>
/// <param name="budget">Null if only the time ends the load.</param>
internal sealed class UserPlan(
    LoadLoop loop, VuRamp ramp, LoopShare share, long end, RunBudget? budget = null) : ILoadPlan
{
    // Before more are sent, the answers that came meanwhile are read.
    private const int SendsPerTurnMax = 32;
    private const long RampStepNanoseconds = 5_000_000;
    private const long RefusedPauseNanoseconds = 1_000_000_000;

    // A load that ends early looks at so many places in the rest of its ramp or stages.
    private const int PlacesOfRest = 1000;

    private readonly Queue<LoadUser> _ready = new();

    // Those that are too many just now, by number.
    private readonly PriorityQueue<LoadUser, int> _resting = new();

    // Those that begin again later, by that instant.
    private readonly PriorityQueue<LoadUser, long> _delayed = new();
    private readonly RunPace _pace = new();

    // By number: when the user's run began; 0 between runs.
    private readonly List<long> _began = [];

    // A user counts once, however long it is refused.
    private readonly HashSet<LoadUser> _everRefused = [];

    // Those that the meter knows to make no load.
    private readonly HashSet<LoadUser> _idle = [];
    private IdleCause _endCause = IdleCause.NoRow;
    private long _followedAt;
    private int _wanted;
    private int _dismissed;
    private int _retired;

    public bool IsOver { get; private set; }

    private int Started => _began.Count;

    public long Start(long now)
    {
        if (!IsOver && (now >= end || IsDone(now))) Close(now, isCutOff: false);
        if (IsOver) return long.MaxValue;
        Follow(now);
        while (_delayed.TryPeek(out _, out var until) && until <= now) _ready.Enqueue(_delayed.Dequeue());
        for (var sends = Math.Min(_ready.Count, SendsPerTurnMax); sends > 0 && now < end; sends--)
        {
            var user = _ready.Dequeue();
            if (BeganOf(user) is > 0 and var began) _pace.Succeeded(new Duration(now - began));
            Begin(user, now);
            now = loop.Now;
        }

        if (_ready.Count > 0 || IsDone(now)) return now;
        var next = _delayed.TryPeek(out _, out var first) ? Math.Min(first, end) : end;
        return ramp.IsSteadyAt(now) ? next : Math.Min(next, now + RampStepNanoseconds);
    }

    public bool MaySend(long now) => !IsOver && now < end;

    public void Free(LoadUser user)
    {
        NoteTrouble(user);
        _ready.Enqueue(user);
    }

    public void OnSetUp(LoadUser user, long now) => _ready.Enqueue(user);

    public void Retire(LoadUser user)
    {
        _retired++;
        if (user.IsTroubled()) _endCause = IdleCause.NoSession;
        Idle(user, user.IsTroubled() ? IdleCause.NoSession : IdleCause.NoRow, user.SetupBegan());
    }

    public void Delay(LoadUser user, long pause, bool hasMissedSteps = false)
    {
        NoteTrouble(user);
        var least = _pace.LeastOfFailed(hasMissedSteps);
        var until = Math.Max(loop.Now + pause, BeganOf(user) + least.Nanoseconds);
        _began[user.Number] = 0;
        _delayed.Enqueue(user, until);
    }

    public void Refuse(LoadUser user, string limit)
    {
        if (_everRefused.Add(user)) loop.Meter.Refuse(limit, 1);
        Delay(user, RefusedPauseNanoseconds);
        Idle(user, IdleCause.NoConnection, loop.Now);
    }

    public void Dismiss(LoadUser user, string reason)
    {
        _dismissed++;
        loop.Meter.Note(reason);
        // With iterations, the runs that are left say what is missing.
        if (budget is not null) budget.GiveBack();
        else Idle(user, IdleCause.NoRow, loop.Now);
    }

    public void Stop()
    {
        if (!IsOver) Close(loop.Now, isCutOff: true);
    }

    // An empty run says nothing about how long the target takes.
    private long BeganOf(LoadUser user) => user.WasRunEmpty ? 0 : _began[user.Number];

    private bool IsDone(long now)
    {
        var idle = _dismissed + _retired + _resting.Count;
        if (budget?.IsUsedUp == true) return idle + _ready.Count + _delayed.Count == Started;
        // Those who rest would have nothing left to send either.
        if (_dismissed > 0) return idle == Started;
        return _retired > 0 && _retired == Started && ramp.IsSteadyAt(now)
            && share.Of(ramp.StartedAt(now)) == Started;
    }

    private void Begin(LoadUser user, long now)
    {
        _began[user.Number] = 0;
        if (user.Number >= _wanted) _resting.Enqueue(user, user.Number);
        else if (user.NotBefore() > now) _delayed.Enqueue(user, user.NotBefore());
        else if (user.IfNeedsSetup(now) is { } session && budget?.IsUsedUp != true)
        {
            Idle(user, user.IsTroubled() ? IdleCause.NoSession : IdleCause.InSetup, now);
            session.SetUp(now);
        }
        else if (budget?.TryTake() == false) _dismissed++;
        else
        {
            if (_idle.Count > 0 && _idle.Remove(user)) Resume(user, new Instant(now));
            _began[user.Number] = now;
            user.Begin(now, loop.MeterAt(now));
        }
    }

    private void NoteTrouble(LoadUser user)
    {
        if (user.IsTroubled()) Idle(user, IdleCause.NoSession, user.SetupBegan());
    }

    private void Idle(LoadUser user, IdleCause cause, long since)
    {
        _idle.Add(user);
        loop.Meter.Users(times => times.Idle(user.Number, cause, new Instant(since)));
    }

    private void Resume(LoadUser user, Instant now) =>
        loop.Meter.Users(times => times.Resume(user.Number, now));

    private void Follow(long now)
    {
        var wanted = (int)share.Of(ramp.StartedAt(now));
        if (_followedAt > 0 && ramp.WasHeld)
            Lack(IdleCause.HeldBack, share.Of(ramp.PlannedAt(now)) - wanted, _followedAt, now);
        _followedAt = now;
        if (wanted == _wanted) return;
        _wanted = wanted;
        loop.Meter.Users(wanted, now);
        while (Started < wanted)
        {
            _began.Add(0);
            _ready.Enqueue(loop.AddUser());
        }

        while (_resting.TryPeek(out var user, out var number) && number < wanted)
        {
            _resting.Dequeue();
            _ready.Enqueue(user);
        }
    }

    private void Lack(IdleCause cause, long users, long from, long to)
    {
        if (users > 0) Tell(cause, users, new Instant(from), new Instant(to));
    }

    private void Tell(IdleCause cause, long users, Instant from, Instant to) =>
        loop.Meter.Users(times => times.Lack(cause, users, from, to));

    private void Close(long now, bool isCutOff)
    {
        IsOver = true;
        loop.Meter.Users(times => times.End(new Instant(Math.Min(now, end))));
        // What a stop cuts off was never due, and iterations end a load at any time.
        if (isCutOff || budget is not null || now >= end) return;
        var length = Math.Max(1, (end - now) / PlacesOfRest);
        for (var from = now; from < end; from += length)
            Lack(_endCause, share.Of(ramp.PlannedAt(from)), from, Math.Min(from + length, end));
    }
}
