using Hyperscale.Det.Loads;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;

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

    /// <summary>Most accounts that take turns, unless the job says otherwise. Each keeps its
    /// connections.</summary>
    public const int AccountsMax = 1000;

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

    private readonly FreeUsers _free = new();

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

    /// <summary>So many users log in, also if fewer could keep the rate; 0 without accounts.</summary>
    public int Accounts { get; init; }

    public long Start(long now)
    {
        if (IsOver) return long.MaxValue;
        // What was due just before the end leaves after it, as every late one does.
        if (now >= end && _next >= _total) Close();
        if (IsOver || EndsNow()) return long.MaxValue;
        while (_held.TryPeek(out _, out var until) && until <= now) _free.Add(_held.Dequeue(), now);
        if (now >= _refusedUntil) _limit = null;
        var due = share.Of(times.CountAt(Math.Min(now, end - 1)));
        DropLate(now);
        var (isNew, first) = (false, _next);
        for (var sends = 0; _next < due && sends < SendsPerTurnMax; sends++)
        {
            // One new connection a turn: after a delay of our own, answers that free others are there
            // already, and a target that gets hundreds of connections at once refuses some for seconds.
            if (!_free.IsNextOpen && isNew) break;
            isNew |= !_free.IsNextOpen;
            if (!TryBegin(due, now)) _next = due;
            now = loop.Now;
        }

        if (_next >= _total) return end;
        if (_next > first) LogInAnother(now);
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
        // The clock is read only for users with a setup.
        var now = user.SetupBegan() > 0 ? loop.Now : 0;
        if (user.NotBefore() > now) _held.Enqueue(user, user.NotBefore());
        else _free.Add(user, now);
    }

    public void OnSetUp(LoadUser user, long now)
    {
        if (_owing.Remove(user)) Run(user, now, loop.MeterAt(now));
        else _free.Add(user, now);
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
        var (now, isOwing) = (loop.Now, _owing.Remove(user));
        // A user that only logs in has no run to drop.
        if (isOwing || !user.IsInSetup) loop.MeterAt(now).Refuse(limit, 1);
        if (isOwing) budget?.GiveBack();
        (_limit, _refusedUntil) = (limit, now + RefusedPauseNanoseconds);
        _free.Add(user, now);
    }

    // Nobody else has anything left either, so what would be due later is not dropped.
    public void Dismiss(LoadUser user, string reason)
    {
        budget?.GiveBack();
        LeaveFrom(_next - 1);
        _isUsedUp = true;
        loop.Meter.Note(reason);
        Free(user);
    }

    // What a stop cuts off was never due.
    public void Stop()
    {
        if (IsOver) return;
        var due = share.Of(times.CountAt(Math.Min(loop.Now, end - 1)));
        if (budget?.IsUsedUp != true) loop.Meter.Drop(Math.Max(0, due - _next));
        Close();
    }

    // New users would repeat a failing setup at the full rate, so there are none while most are in trouble.
    private bool IsSetupFailing => 2 * _troubled.Count >= _users + TroubledUsersFree;

    // Those who are still on their way go on to their end.
    private bool EndsNow()
    {
        IsOver = _isUsedUp || budget?.IsUsedUp == true
            ? _free.Count + _held.Count + _retired == _users
            : _retired > 0 && _retired == _users && (_users == usersMax || IsSetupFailing);
        if (IsOver) LeaveFrom(_next);
        return IsOver;
    }

    // These runs never begin. With iterations, the budget knows how many are missing.
    private void LeaveFrom(long run)
    {
        var ofWarmUp = share.Of(times.CountAt(loop.CountsFrom - 1));
        if (budget is null) loop.Meter.Leave(Math.Max(0, _total - Math.Max(run, ofWarmUp)));
        _next = _total;
    }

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
        if ((_free.TakeWithSession(now) ?? FindOther(usersMax)) is { } user)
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
        loop.MeterAt(loop.Now).Refuse(NoSession, 1);
    }

    // A user for each run that began, until all accounts have a session. No run waits for these setups.
    private void LogInAnother(long now)
    {
        if (Accounts == 0 || _owing.Count > 0 || budget?.IsUsedUp == true) return;
        FindOther(Math.Min(Accounts, usersMax))?.IfNeedsSetup(now)!.SetUp(now);
    }

    private LoadUser? FindOther(int most)
    {
        if (_free.TakeOther(mayConnect: _limit is null) is { } user) return user;
        if (_limit is not null || _users >= most || IsSetupFailing) return null;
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
            Run(user, now, meter);
            return;
        }

        _owing.Add(user);
        session.SetUp(now);
    }

    private void Run(LoadUser user, long now, LoadMeter meter)
    {
        _free.OnRun(user);
        user.Begin(now, meter);
    }

    private void Close()
    {
        foreach (var user in _owing.ToList()) DropOwed(user);
        IsOver = true;
    }
}
