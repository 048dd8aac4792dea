using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>How many virtual users of a closed model there are to be: they start evenly over the ramp, user i
/// at i / users of it, or follow a curve; later by as long as the ramp was held meanwhile.</summary>
/// <remarks>Times are of the monotonic clock. It can be held before it begins, and from any
/// thread.</remarks>
/// <param name="nanoseconds">0 starts all users at once.</param>
internal sealed class VuRamp(long nanoseconds, int users, LoadCurve? curve = null)
{
    private readonly Lock _lock = new();
    private long? _heldSince;
    private long _start;
    private long _plannedStart;
    private volatile bool _wasHeld;

    /// <summary>Whether it can be behind its plan.</summary>
    public bool WasHeld => _wasHeld;

    public void Begin(long now)
    {
        lock (_lock)
        {
            (_start, _plannedStart) = (now, now);
            if (_heldSince is not null) _heldSince = now;
        }
    }

    /// <summary>No further user starts from now on.</summary>
    public void Hold(long now)
    {
        lock (_lock) (_heldSince, _wasHeld) = (_heldSince ?? now, true);
    }

    public void Resume(long now)
    {
        lock (_lock)
        {
            if (_heldSince is not { } since) return;
            _start += now - since;
            _heldSince = null;
        }
    }

    /// <summary>Users that there are to be now.</summary>
    public int StartedAt(long now) => UsersAfter(PassedAt(now));

    /// <summary>Users that there would be if it had never been held.</summary>
    public int PlannedAt(long now)
    {
        lock (_lock) return UsersAfter(now - _plannedStart);
    }

    /// <summary>Whether their number changes no more.</summary>
    public bool IsSteadyAt(long now) => curve is null && PassedAt(now) >= nanoseconds;

    private int UsersAfter(long passed)
    {
        if (curve is not null) return curve.UsersAt(new Duration(Math.Max(0, passed)));
        if (passed >= nanoseconds) return users;
        return passed < 0 ? 0 : (int)((Int128)passed * users / nanoseconds) + 1;
    }

    private long PassedAt(long now)
    {
        lock (_lock) return Math.Min(now, _heldSince ?? now) - _start;
    }
}
