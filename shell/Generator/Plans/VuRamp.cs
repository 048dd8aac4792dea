using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Generator.Meters;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>How many virtual users of a closed model there are to be: they start evenly over the ramp, user i
/// at i / users of it, or follow a curve; later by as long as the ramp was held meanwhile.</summary>
/// <remarks>Times are of <see cref="MonotonicClock"/>. It can be held before it begins, and from any
/// thread.</remarks>
/// <param name="nanoseconds">0 starts all users at once.</param>
internal sealed class VuRamp(long nanoseconds, int users, LoadCurve? curve = null)
{
    private readonly Lock _lock = new();
    private long? _heldSince;
    private long _start;

    public void Begin(long now)
    {
        lock (_lock)
        {
            _start = now;
            if (_heldSince is not null) _heldSince = now;
        }
    }

    /// <summary>No further user starts from now on.</summary>
    public void Hold(long now)
    {
        lock (_lock) _heldSince ??= now;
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
    public int StartedAt(long now)
    {
        var passed = PassedAt(now);
        if (curve is not null) return curve.UsersAt(new Duration(Math.Max(0, passed)));
        if (passed >= nanoseconds) return users;
        return passed < 0 ? 0 : (int)((Int128)passed * users / nanoseconds) + 1;
    }

    /// <summary>Whether their number changes no more.</summary>
    public bool IsSteadyAt(long now) => curve is null && PassedAt(now) >= nanoseconds;

    private long PassedAt(long now)
    {
        lock (_lock) return Math.Min(now, _heldSince ?? now) - _start;
    }
}
