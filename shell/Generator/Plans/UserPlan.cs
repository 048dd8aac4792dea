using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.WorkloadPipe;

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

    private readonly Queue<LoadUser> _ready = new();

    // Those that are too many just now, by number.
    private readonly PriorityQueue<LoadUser, int> _resting = new();

    // Those that begin again later, by that instant.
    private readonly PriorityQueue<LoadUser, long> _delayed = new();
    private readonly RunPace _pace = new();

    // A user counts once, however long it is refused.
    private readonly HashSet<LoadUser> _everRefused = [];
    private int _wanted;
    private int _started;
    private int _dismissed;
    private int _retired;

    public bool IsOver { get; private set; }

    public long Start(long now)
    {
        IsOver |= now >= end || IsDone(now);
        if (IsOver) return long.MaxValue;
        Follow(now);
        while (_delayed.TryPeek(out _, out var until) && until <= now) _ready.Enqueue(_delayed.Dequeue());
        for (var sends = Math.Min(_ready.Count, SendsPerTurnMax); sends > 0 && now < end; sends--)
        {
            var user = _ready.Dequeue();
            if (user.Began > 0) _pace.Succeeded(new Duration(now - user.Began));
            Begin(user, now);
            now = MonotonicClock.Nanoseconds;
        }

        if (_ready.Count > 0 || IsDone(now)) return now;
        var next = _delayed.TryPeek(out _, out var first) ? Math.Min(first, end) : end;
        return ramp.IsSteadyAt(now) ? next : Math.Min(next, now + RampStepNanoseconds);
    }

    public bool MaySend(long now) => !IsOver && now < end;

    public void Free(LoadUser user) => _ready.Enqueue(user);

    public void OnSetUp(LoadUser user, long now) => Free(user);

    public void Retire(LoadUser user) => _retired++;

    public void Delay(LoadUser user, long pause, bool hasMissedSteps = false)
    {
        var least = _pace.LeastOfFailed(hasMissedSteps);
        var until = Math.Max(MonotonicClock.Nanoseconds + pause, user.Began + least.Nanoseconds);
        user.Began = 0;
        _delayed.Enqueue(user, until);
    }

    public void Refuse(LoadUser user, string limit)
    {
        if (_everRefused.Add(user)) loop.Meter.Refuse(limit, 1);
        Delay(user, RefusedPauseNanoseconds);
    }

    public void Dismiss(LoadUser user, string reason)
    {
        _dismissed++;
        loop.Meter.Note(reason);
    }

    public void Stop() => IsOver = true;

    private bool IsDone(long now)
    {
        var idle = _dismissed + _retired + _resting.Count;
        if (budget?.IsUsedUp == true) return idle + _ready.Count + _delayed.Count == _started;
        // Those who rest would have nothing left to send either.
        if (_dismissed > 0) return idle == _started;
        return _retired > 0 && _retired == _started && ramp.IsSteadyAt(now)
            && share.Of(ramp.StartedAt(now)) == _started;
    }

    private void Begin(LoadUser user, long now)
    {
        user.Began = 0;
        if (user.Number >= _wanted) _resting.Enqueue(user, user.Number);
        else if (user.NotBefore() > now) _delayed.Enqueue(user, user.NotBefore());
        else if (user.IfNeedsSetup(now) is { } session && budget?.IsUsedUp != true) session.SetUp(now);
        else if (budget?.TryTake() == false) _dismissed++;
        else
        {
            user.Began = now;
            user.Begin(now, loop.MeterAt(now));
        }
    }

    private void Follow(long now)
    {
        var wanted = (int)share.Of(ramp.StartedAt(now));
        if (wanted == _wanted) return;
        _wanted = wanted;
        loop.Meter.Users(wanted, now);
        for (; _started < wanted; _started++) _ready.Enqueue(loop.AddUser());
        while (_resting.TryPeek(out var user, out var number) && number < wanted)
        {
            _resting.Dequeue();
            _ready.Enqueue(user);
        }
    }
}
