using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>Whether a gate must have opened the circuit of one manager, by core's page on routing.</summary>
internal sealed class KnownErrors
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly List<Instant> _errors = [];
    private Instant? _answeredAt;
    private Instant? _openedAt;

    public Instant HeardAt { get; set; }

    public bool IsOpen(Instant now) => now - _openedAt < Second * 10 || HeardAt <= _openedAt;

    public void OnAnswered(Instant now)
    {
        _errors.Clear();
        _answeredAt = now;
        _openedAt = null;
    }

    public void OnUnanswered(Instant now)
    {
        if (now - _answeredAt < Second * 2 || now - _openedAt < Second * 10) return;
        _errors.Add(now);
        if (_openedAt is not null || _errors.Count(at => now - at <= Second * 30) >= 3) _openedAt = now;
    }
}
