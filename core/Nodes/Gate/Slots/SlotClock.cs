using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>How long a slot has run, as its gate hears of it. The clock stands still while a workflow that is
/// ready waits for cores. The slot itself waits only while nothing of it runs.</summary>
/// <param name="now">When this gate first knew of the start.</param>
/// <param name="startedAt">When the slot started.</param>
[Fingerprinted]
internal sealed partial class SlotClock(Instant now, Instant startedAt)
{
    // Running time up to the last report.
    private Duration _ran;
    private Duration _worked;
    private Instant _heardAt = now;

    // A start is sent only when there are cores for it.
    private bool _runs = true;
    private bool _works = true;

    public Instant StartedAt { get; } = startedAt;

    /// <summary>Whether this gate knew of the start before the first report was due.</summary>
    public bool IsOwn { get; } = now - startedAt < Duration.FromSeconds(1);

    /// <summary>When this gate last heard of the slot, or first knew of its start.</summary>
    public Instant HeardAt => _heardAt;

    /// <summary>The datacenter told of the slot.</summary>
    public void Hear(Instant now)
    {
        if (_runs) _ran += now - _heardAt;
        if (_runs || _works) _worked += now - _heardAt;
        _heardAt = now;
    }

    /// <summary>The datacenter told how the slot's workflows stand.</summary>
    /// <param name="runs">Whether none of them waits for cores.</param>
    /// <param name="works">Whether any of them runs.</param>
    public void Hear(Instant now, bool runs, bool works)
    {
        Hear(now);
        (_runs, _works) = (runs, works);
    }

    /// <summary>When the slot will have run for <paramref name="term"/> if no further report comes. The time
    /// of a silent datacenter counts, because nobody knows whether the slot waits.</summary>
    /// <param name="waitsUntil">How long the slot may wait for cores.</param>
    public Instant EndAfter(Duration term, Instant waitsUntil)
    {
        var left = Duration.Longer(term - _ran, Duration.Zero);
        if (_runs) return _heardAt + left;
        var silent = _heardAt + Duration.Longer(left, SlotContact.SilentAfter);
        return _works ? silent : Instant.Sooner(waitsUntil + _worked, silent);
    }
}
