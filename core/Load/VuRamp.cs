using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>How many virtual users of a closed model there are to be: they start evenly over the ramp, user i
/// at i / users of it, or follow a curve; later by as long as the ramp was held meanwhile.</summary>
/// <remarks>It can be held before it begins.</remarks>
/// <param name="length">0 starts all users at once.</param>
public sealed class VuRamp(Duration length, int users, LoadCurve? curve = null)
{
    private Instant? _heldSince;
    private Instant _start;
    private Instant _plannedStart;

    /// <summary>Whether it can be behind its plan.</summary>
    public bool WasHeld { get; private set; }

    public void Begin(Instant now)
    {
        (_start, _plannedStart) = (now, now);
        if (_heldSince is not null) _heldSince = now;
    }

    /// <summary>No further user starts from now on.</summary>
    public void Hold(Instant now) => (_heldSince, WasHeld) = (_heldSince ?? now, true);

    public void Resume(Instant now)
    {
        if (_heldSince is not { } since) return;
        _start += now - since;
        _heldSince = null;
    }

    /// <summary>Users that there are to be now.</summary>
    public int StartedAt(Instant now) => UsersAfter(PassedAt(now));

    /// <summary>Users that there would be if it had never been held.</summary>
    public int PlannedAt(Instant now) => UsersAfter(now - _plannedStart);

    /// <summary>Whether their number changes no more.</summary>
    public bool IsSteadyAt(Instant now) => curve is null && PassedAt(now) >= length;

    private int UsersAfter(Duration passed)
    {
        if (curve is not null) return curve.UsersAt(Duration.Longer(Duration.Zero, passed));
        if (passed >= length) return users;
        if (passed < Duration.Zero) return 0;
        return (int)((Int128)passed.Nanoseconds * users / length.Nanoseconds) + 1;
    }

    private Duration PassedAt(Instant now) => Instant.Sooner(now, _heldSince ?? now) - _start;
}
