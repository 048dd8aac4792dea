using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Load;

/// <summary>The open model: begins runs at a rate, whatever the responses take.</summary>
/// <remarks>An iteration begins when it is due or is dropped; none waits for a connection, as that wait would
/// be taken for the target's latency. One that begins late all the same is the host's delay, recorded as lag.
/// A dropped run is none of the iterations.</remarks>
internal sealed class RatePlan : ILoadPlan
{
    /// <summary>Users at once in a datacenter, unless the job says otherwise.</summary>
    public const int UsersMax = JobLimits.MaxVusDefault;

    /// <summary>Most accounts that take turns, unless the job says otherwise. Each keeps its
    /// connections.</summary>
    public const int AccountsMax = 1000;

    // A few bad accounts must not keep good ones from logging in.
    private const int TroubledUsersFree = 3;

    private const string NoSession = $"{RequestErrors.NotSent}no user with a session was free";
    private const string TooLate = $"{RequestErrors.NotSent}the load generator could not keep the rate";

    private const string UntriedNote =
        "later accounts were never tried, because most of the first ones failed";

    private static readonly Duration RefusedPause = Duration.FromMilliseconds(100);

    // To wake up for each iteration costs more than to send it, so those that are due within this time leave
    // together.
    private static readonly Duration Together = Duration.FromMicroseconds(200);

    // To send what is older would be another load than the job's: a burst that never ends.
    private static readonly Duration LateMax = Duration.FromSeconds(1);

    private readonly LoadMachine _load;
    private readonly ArrivalTimes _times;
    private readonly LoopShare _share;
    private readonly Instant _end;
    private readonly IterationBudget? _budget;
    private readonly long _total;
    private readonly string _busy;

    // So many users log in, also if fewer could keep the rate; 0 without accounts.
    private readonly int _accounts;
    private readonly FreeUsers _free;

    // Those in their setup, each with an iteration that is due, and those that wait to try it again.
    private readonly SortedKeys<int> _owing = [];
    private readonly UserQueue<LoadUser> _held = new();
    private readonly SortedKeys<int> _troubled = [];
    private int _usersMax;
    private int _users;
    private int _retired;
    private bool _isUsedUp;

    // The next iteration of its share, and when that is due.
    private long _next;
    private Instant _nextAt;

    // What the host refused a connection for, and until when none is tried again.
    private string? _limit;
    private Instant _refusedUntil;

    public RatePlan(LoadMachine load, ArrivalTimes times, LoopShare share, Instant end)
    {
        (_load, _times, _share, _end, _budget) = (load, times, share, end, load.Load.Budget);
        var most = load.Load.Config.MaxVus;
        _total = share.Of(times.CountBefore(end));
        (_usersMax, _busy) =
            ((int)Math.Max(1, share.Of(most ?? UsersMax)), RequestErrors.AllBusy(most ?? UsersMax));
        _accounts = (int)share.Of(Math.Min(load.Load.AccountsHere, most ?? AccountsMax));
        _free = new FreeUsers(_accounts > 0);
        MoveTo(0);
    }

    public bool IsOver { get; private set; }

    public int BusyUsers => _users - _free.Count - _held.Count - _retired;

    // New users would repeat a failing setup at the full rate, so there are none while most are in trouble.
    private bool IsSetupFailing => 2 * _troubled.Count >= _users + TroubledUsersFree;

    // Those who are still on their way go on to their end.
    private bool IsDone => _isUsedUp || _budget?.IsUsedUp == true
        ? BusyUsers == 0
        : _retired > 0 && _retired == _users && (_users == _usersMax || IsSetupFailing);

    public (Instant Next, TickVerdict Verdict) Start(Instant now)
    {
        // What was due just before the end leaves after it, as every late one does.
        if (!IsOver && now >= _end && _next >= _total) Close();
        if (!IsOver && IsDone)
        {
            LeaveFrom(_next);
            Close();
        }

        if (IsOver) return (Instant.Never, TickVerdict.Done);

        while (_held.KeyMin <= now.Nanoseconds) _free.Add(_held.Take());
        if (now >= _refusedUntil) _limit = null;
        if (_nextAt <= now) DropLate(now);
        var verdict = _nextAt <= now ? BeginNext(now) : TickVerdict.Done;
        if (_nextAt <= now || IsDone) return (now, verdict);
        return (Instant.Sooner(Instant.Later(_nextAt, now + Together), _end), verdict);
    }

    public bool MaySend(Instant now) => !IsOver && now < _end;

    public void Free(LoadUser user)
    {
        DropOwed(user);
        if (user.IsTroubled) _troubled.Add(user.Number);
        else _troubled.Remove(user.Number);
        if (user.NotBefore > _load.Now) _held.Add(user, user.NotBefore.Nanoseconds);
        else _free.Add(user);
    }

    public void OnSetUp(LoadUser user)
    {
        if (_owing.Remove(user.Number)) Run(user, _load.MeterAt(_load.Now));
        else _free.Add(user);
    }

    public void Retire(LoadUser user)
    {
        DropOwed(user);
        _troubled.Add(user.Number);
        _retired++;
        // Only a file without a row ends a user before any trouble, and it has none for later users either.
        if (!user.IsTroubled) _usersMax = _users;
    }

    public void Delay(LoadUser user, Duration pause, bool hasMissedSteps) => Free(user);

    public void Refuse(LoadUser user, string limit)
    {
        var isOwing = _owing.Remove(user.Number);
        // A user that only logs in has no iteration to drop.
        if (isOwing || !user.IsInSetup) Drop(limit, 1);
        if (isOwing) _budget?.GiveBack();
        (_limit, _refusedUntil) = (limit, _load.Now + RefusedPause);
        Free(user);
    }

    // Nobody else has anything left either, so what would be due later is not dropped.
    public void Dismiss(LoadUser user, string reason)
    {
        _budget?.GiveBack();
        LeaveFrom(_next - 1);
        _isUsedUp = true;
        _load.Meter.Note(reason);
        Free(user);
    }

    // What a stop cuts off was never due.
    public void Stop()
    {
        if (IsOver) return;
        if (_budget?.IsUsedUp != true) _load.Meter.Drop(Math.Max(0, DueAt(_load.Now) - _next), _load.Now);
        Close();
    }

    // How many iterations of its share are due at an instant or before it.
    private long DueAt(Instant at) => Math.Min(_total, _share.Of(_times.CountAt(at)));

    private void MoveTo(long run) =>
        (_next, _nextAt) = (run, run < _total ? _times.DueAt(_share.NumberOf(run)) : Instant.Never);

    private void Drop(string reason, long runs) => _load.MeterAt(_load.Now).Refuse(reason, runs, _load.Now);

    // These runs never begin. With iterations, the budget knows how many are missing.
    private void LeaveFrom(long run)
    {
        var ofWarmUp = _share.Of(_times.CountBefore(_load.CountsFrom));
        if (_budget is null) _load.Meter.Leave(Math.Max(0, _total - Math.Max(run, ofWarmUp)));
        MoveTo(_total);
    }

    private void DropLate(Instant now)
    {
        if (now - _nextAt <= LateMax) return;
        // In pieces, so that not every turn counts a few.
        var kept = DueAt(now - (LateMax / 2));
        if (_budget?.IsUsedUp != true) Drop(TooLate, kept - _next);
        MoveTo(kept);
    }

    private TickVerdict BeginNext(Instant now)
    {
        var isOpen = _free.IsNextOpen;
        if (_budget?.TryTake() != false)
        {
            // No iteration follows a setup after the end, so a late one begins none.
            var isTooLate = now >= _end && _load.Load.Program.SetupCount > 0;
            if ((_free.TakeWithSession() ?? (isTooLate ? null : FindOther(_usersMax))) is { } user)
            {
                Begin(user, now);
                return LogInAnother() || !isOpen ? TickVerdict.ReadFirst : TickVerdict.Done;
            }

            _budget?.GiveBack();
            var lacksSessions = isTooLate || _troubled.Count + _held.Count > 0;
            Drop(_limit ?? (lacksSessions ? NoSession : _busy), DueAt(now) - _next);
            _load.NextDue = now;
        }

        MoveTo(DueAt(now));
        return TickVerdict.Done;
    }

    private void DropOwed(LoadUser user)
    {
        if (!_owing.Remove(user.Number)) return;
        _budget?.GiveBack();
        Drop(NoSession, 1);
    }

    // A user for each iteration that began, until all accounts have a session. No iteration waits for these
    // setups.
    private bool LogInAnother()
    {
        if (_accounts == 0 || _owing.Count > 0) return false;
        if (_next >= _total || _load.Now >= _end || _budget?.IsUsedUp == true) return false;
        var user = FindOther(Math.Min(_accounts, _usersMax));
        user?.SetUp();
        return user is not null;
    }

    private LoadUser? FindOther(int most)
    {
        var mayAdd = _limit is null && _users < most && !IsSetupFailing;
        // An account that has not logged in yet comes before one whose session has ended.
        var isNewFirst = mayAdd && _users < _accounts;
        if (!isNewFirst && _free.TakeOther(mayConnect: _limit is null) is { } user) return user;
        if (!mayAdd) return null;
        _users++;
        return _load.AddUser();
    }

    // What counts is when it was due, so that the plan and the result agree.
    private void Begin(LoadUser user, Instant now)
    {
        var meter = _load.MeterAt(_nextAt);
        meter.Lag(now - _nextAt);
        MoveTo(_next + 1);
        _load.NextDue = _nextAt;
        if (!user.NeedsSetup)
        {
            Run(user, meter);
            return;
        }

        _owing.Add(user.Number);
        user.SetUp();
    }

    private void Run(LoadUser user, LoadMeter meter)
    {
        // A login can hold it back beyond the time of the next one.
        _load.NextDue = Instant.Later(_load.NextDue, _load.Now);
        _free.OnRun(user);
        user.Begin(meter);
        if (!_isUsedUp) meter.Run(_load.Now);
    }

    private void Close()
    {
        for (var i = 0; i < _owing.Count; i++) _budget?.GiveBack();
        if (_owing.Count > 0) Drop(NoSession, _owing.Count);
        _owing.Clear();
        if (IsSetupFailing && _users < _accounts) _load.Meter.Tell(UntriedNote);
        IsOver = true;
    }
}
