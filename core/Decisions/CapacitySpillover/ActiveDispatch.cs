using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A workflow that uses cores of a worker.</summary>
/// <param name="DispatchedAt">On the manager's own clock. Before the manager's start if it took the workflow
/// over.</param>
/// <param name="Duration">Its planned duration.</param>
/// <param name="Timeout">How long it may take beyond its duration.</param>
public readonly record struct ActiveDispatch(Instant DispatchedAt, Duration Duration, Duration Timeout)
{
    private static readonly Duration Moment = Duration.FromMilliseconds(1);

    /// <summary>When it should end; always after now.</summary>
    /// <remarks>Most work ends a moment after its time. The later it is, the later it will be, until its
    /// timeout.</remarks>
    public Instant ExpectEnd(Instant now)
    {
        var late = now - DispatchedAt - Duration;
        return late < Duration.Zero
            ? DispatchedAt + Duration
            : now + Duration.Longer(Duration.Shorter(late, Timeout - late), Moment);
    }
}
