using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

public enum CircuitState : byte
{
    Closed,

    /// <summary>No requests are sent.</summary>
    Open,

    /// <summary>Requests are tried. The first result closes the circuit or opens it again.</summary>
    HalfOpen,
}

/// <summary>A gate's circuit breaker for a manager. Three errors within 30 s open it. After 10 s, requests
/// test whether the manager works again.</summary>
/// <remarks>"Pending" and "no capacity" are answers, not errors.</remarks>
[Fingerprinted]
public sealed partial class ManagerCircuit
{
    public const int ErrorsMax = 3;

    public static readonly Duration Window = Duration.FromSeconds(30);
    public static readonly Duration OpenFor = Duration.FromSeconds(10);

    /// <summary>A manager that has answered within this time has a queue, not a fault.</summary>
    public static readonly Duration BusyFor = Duration.FromSeconds(2);

    // The last errors while the circuit is closed, oldest first.
    private readonly Queue<Instant> _errors = new(ErrorsMax);
    private Instant? _openedAt;
    private Instant _busyUntil = Instant.Zero;

    /// <summary>When it last opened; null while it is closed.</summary>
    public Instant? OpenedAt => _openedAt;

    public CircuitState StateAt(Instant now) =>
        _openedAt is not { } openedAt ? CircuitState.Closed
        : now - openedAt < OpenFor ? CircuitState.Open
        : CircuitState.HalfOpen;

    /// <summary>The manager answered a request, with whatever answer.</summary>
    public void OnAnswer(Instant now)
    {
        _busyUntil = now + BusyFor;
        _errors.Clear();
        _openedAt = null;
    }

    /// <summary>A request failed or timed out.</summary>
    public void OnError(Instant now)
    {
        if (now < _busyUntil) return;
        if (StateAt(now) == CircuitState.HalfOpen) Open(now);
        if (_openedAt is not null) return;
        _errors.Enqueue(now);
        while (now - _errors.Peek() > Window) _errors.Dequeue();
        if (_errors.Count == ErrorsMax) Open(now);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_errors.Count < ErrorsMax);
        Invariant.Holds(_openedAt is null || _errors.Count == 0);
    }

    private void Open(Instant now)
    {
        _errors.Clear();
        _openedAt = now;
    }
}
