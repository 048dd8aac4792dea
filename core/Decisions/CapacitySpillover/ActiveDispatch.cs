using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A workflow that uses cores of a worker.</summary>
/// <param name="Workflow">Index in the job.</param>
/// <param name="DispatchedAt">On the manager's own clock. Before the manager's start if it took the workflow
/// over.</param>
/// <param name="Duration">Its planned duration.</param>
/// <param name="Timeout">How long it may take beyond its duration.</param>
public readonly record struct ActiveDispatch(
    JobId Job,
    int Workflow,
    NodeId Worker,
    int Cores,
    Instant DispatchedAt,
    Duration Duration,
    Duration Timeout)
{
    /// <summary>The rest of its duration; zero after that.</summary>
    public Duration RemainingAt(Instant now) =>
        Duration.Longer(Duration - (now - DispatchedAt), Duration.Zero);

    /// <summary>When it should end: after the rest of its duration, or else after the rest of its
    /// timeout.</summary>
    public Duration ExpectedEndAfter(Instant now)
    {
        var left = Duration - (now - DispatchedAt);
        return left > Duration.Zero ? left : Duration.Longer(left + Timeout, Duration.Zero);
    }
}

/// <summary>A workflow that waits for cores.</summary>
public readonly record struct PendingWorkflow(int Cores, Duration Duration);
