using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>The open model: sends at a constant rate, whatever the answers take.</summary>
/// <remarks>A user begins when it is due or is dropped; none waits for a connection, as that wait would be
/// taken for the target's latency. One that begins late all the same is this process's delay, recorded as
/// lag.</remarks>
/// <param name="usersMax">Most users at once, in this loop.</param>
/// <param name="busy">Says that all users of all loops were busy.</param>
/// <param name="budget">Null if only the time ends the load. A dropped run takes nothing from it.</param>
internal sealed class RatePlan(
    LoadLoop loop, ArrivalTimes times, LoopShare share, int usersMax, string busy, long end,
    RunBudget? budget = null) : ILoadPlan
{
    /// <summary>Users at once in all loops, unless the job says otherwise.</summary>
    public const int UsersMax = 4096;

    // Before more are sent, the answers that came meanwhile are read.
    private const int SendsPerTurnMax = 32;
    private const long RefusedPauseNanoseconds = 100_000_000;
    private const long TogetherNanoseconds = 200_000;

    // To send what is older would be another load than the job's: a burst that never ends.
    private const long LateNanosecondsMax = 1_000_000_000;

    // A few bad accounts must not keep good ones from logging in.
    private const int TroubledUsersFree = 3;

    private const string NoSession = $"{RequestErrors.NotSent}no user with a session was free";

    private const string TooLate = $"{RequestErrors.NotSent}the load generator could not keep the rate";

    // What was due just before the end leaves after it, as every late one does.
    private static readonly long GraceNanoseconds = 10_000_000 + Os.Sockets.TimerSlack;

    // Those that need no new connection, and those that do.
    private readonly Stack<LoadUser> _open = new();
    private readonly Stack<LoadUser> _closed = new();

    // Those in their setup, each with a run that is due, and those that wait to try it again.
    private readonly HashSet<LoadUser> _owing = [];
    private readonly PriorityQueue<LoadUser, long> _held = new();
    private readonly HashSet<LoadUser> _troubled = [];
    private readonly long _total = share.Of(times.CountAt(end - 1));
    private int _users;
    private int _retired;
    private long _next;
    private bool _isUsedUp;

    // What this machine refused a connection for, and until when none is tried again.
    private string? _limit;
    private long _refusedUntil;

    public bool IsOver { get; private set; }

    public long Start(long now)
    {
        if (IsOver) return long.MaxValue;
        if (now >= end && (_next >= _total || now >= end + GraceNanoseconds))
        {
            if (_next < _total && budget?.IsUsedUp != true) loop.Meter.Refuse(TooLate, _total - _next);
            _next = _total;
            Close();
            return long.MaxValue;
        }

        if (EndsNow()) return long.MaxValue;
        while (_held.TryPeek(out _, out var until) && until <= now) _closed.Push(_held.Dequeue());
        if (now >= _refusedUntil) _limit = null;
        var due = share.Of(times.CountAt(Math.Min(now, end - 1)));
        DropLate(now);
        var isNew = false;
        for (var sends = 0; _next < due && sends < SendsPerTurnMax; sends++)
        {
            // One new connection a turn: after a delay of our own, answers that free others are there
            // already, and a target that gets hundreds of connections at once refuses some for seconds.
            if (_open.Count == 0 && isNew) break;
            isNew |= _open.Count == 0;
            if (!TryBegin(due, now)) _next = due;
            now = MonotonicClock.Nanoseconds;
        }

        if (_next >= _total) return end;
        var next = times.DueAt(share.NumberOf(_next));
        if (next <= now) return now;
        // To wake up for each costs more than to send it, so those that are due within this time leave
        // together.
        return Math.Min(Math.Max(next, now + TogetherNanoseconds), end);
    }

    public bool MaySend(long now) => !IsOver && now < end;

    public void Free(LoadUser user)
    {
        DropOwed(user);
        if (user.IsTroubled()) _troubled.Add(user);
        else _troubled.Remove(user);
        if (user.NotBefore() is > 0 and var until && until > MonotonicClock.Nanoseconds)
            _held.Enqueue(user, until);
        else (user.IsOpen ? _open : _closed).Push(user);
    }

    public void OnSetUp(LoadUser user, long now)
    {
        _owing.Remove(user);
        user.Begin(now, loop.MeterAt(now));
    }

    public void Retire(LoadUser user)
    {
        DropOwed(user);
        _troubled.Add(user);
        _retired++;
        // Only a file without a row ends a user before any trouble, and it has none for later users either.
        if (!user.IsTroubled()) usersMax = _users;
    }

    public void Delay(LoadUser user, long pause, bool hasMissedSteps = false) => Free(user);

    public void Refuse(LoadUser user, string limit)
    {
        loop.MeterAt(MonotonicClock.Nanoseconds).Refuse(limit, 1);
        if (_owing.Remove(user)) budget?.GiveBack();
        _limit = limit;
        _refusedUntil = MonotonicClock.Nanoseconds + RefusedPauseNanoseconds;
        _closed.Push(user);
    }

    // Nobody else has anything left either, so what would be due later is not dropped.
    public void Dismiss(LoadUser user, string reason)
    {
        (_isUsedUp, _next) = (true, _total);
        loop.Meter.Note(reason);
        Free(user);
    }

    // What a stop cuts off was never due.
    public void Stop()
    {
        if (IsOver) return;
        var due = share.Of(times.CountAt(Math.Min(MonotonicClock.Nanoseconds, end - 1)));
        if (budget?.IsUsedUp != true) loop.Meter.Drop(Math.Max(0, due - _next));
        Close();
    }

    // New users would repeat a failing setup at the full rate, so there are none while most are in trouble.
    private bool IsSetupFailing => 2 * _troubled.Count >= _users + TroubledUsersFree;

    // Those who are still on their way go on to their end.
    private bool EndsNow() => IsOver = _isUsedUp || budget?.IsUsedUp == true
        ? _open.Count + _closed.Count + _held.Count + _retired == _users
        : _retired > 0 && _retired == _users && (_users == usersMax || IsSetupFailing);

    private void DropLate(long now)
    {
        if (_next >= _total || now - times.DueAt(share.NumberOf(_next)) <= LateNanosecondsMax) return;
        // In pieces, so that not every turn counts a few.
        var kept = Math.Min(_total, share.Of(times.CountAt(now - (LateNanosecondsMax / 2))));
        if (budget?.IsUsedUp != true) loop.MeterAt(now).Refuse(TooLate, kept - _next);
        _next = kept;
    }

    private bool TryBegin(long due, long now)
    {
        if (budget?.TryTake() == false) return false;
        if (Find() is { } user)
        {
            Begin(user, now);
            return true;
        }

        budget?.GiveBack();
        var lacksSessions = _troubled.Count + _held.Count > 0;
        loop.MeterAt(now).Refuse(_limit ?? (lacksSessions ? NoSession : busy), due - _next);
        return false;
    }

    private void DropOwed(LoadUser user)
    {
        if (!_owing.Remove(user)) return;
        budget?.GiveBack();
        loop.MeterAt(MonotonicClock.Nanoseconds).Refuse(NoSession, 1);
    }

    private LoadUser? Find()
    {
        if (_open.TryPop(out var user)) return user;
        if (_limit is not null) return null;
        if (_closed.TryPop(out user)) return user;
        if (_users == usersMax || IsSetupFailing) return null;
        _users++;
        return loop.AddUser();
    }

    // What counts is when it was due, so that the plan and the result agree.
    private void Begin(LoadUser user, long now)
    {
        var due = times.DueAt(share.NumberOf(_next++));
        var meter = loop.MeterAt(due);
        meter.Lag(now - due);
        if (user.IfNeedsSetup(now) is not { } session)
        {
            user.Begin(now, meter);
            return;
        }

        _owing.Add(user);
        session.SetUp(now);
    }

    private void Close()
    {
        foreach (var user in _owing.ToList()) DropOwed(user);
        IsOver = true;
    }
}
