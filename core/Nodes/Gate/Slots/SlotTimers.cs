using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>When a gate looks at each slot again, and which manager should answer until then.</summary>
/// <remarks>Each slot has at most one timer, so at most one command in flight. A new leader or a broken
/// connection makes many slots due at once. A step takes only a few, so that new submissions do not wait for
/// all of them.</remarks>
[Fingerprinted]
internal sealed partial class SlotTimers(GateConfig config)
{
    private readonly DeadlineQueue<SlotPlace> _due = new();
    private readonly ArrivalTable<SlotPlace, NodeId> _askedOf = new();
    [NotInFingerprint("follows from _askedOf and _due")]
    private readonly SortedMap<NodeId, ArrivalTable<SlotPlace, Instant>> _asked = [];
    private Instant _pausedUntil;

    public Instant NextDeadline => Instant.Later(_due.NextDeadline, _pausedUntil);

    public bool Has(SlotPlace place) => _due.TryGet(place, out _);

    /// <summary>Looks at the slot again at this time.</summary>
    public void Wait(SlotPlace place, Instant until)
    {
        Remove(place);
        _due.Set(place, until);
    }

    /// <summary>A command was sent to this manager. Without an answer it is sent again at this
    /// time.</summary>
    public void Ask(SlotPlace place, NodeId manager, Instant again)
    {
        Wait(place, again);
        _askedOf.Add(place, manager);
        if (!_asked.TryGetValue(manager, out var places)) _asked.Add(manager, places = new());
        places.Add(place, again);
    }

    public void Remove(SlotPlace place)
    {
        _due.Remove(place);
        if (!_askedOf.Remove(place, out var manager)) return;
        _asked[manager].Remove(place);
        if (_asked[manager].Count == 0) _asked.Remove(manager);
    }

    /// <summary>Takes the next slots whose time has come.</summary>
    public IEnumerable<SlotPlace> TakeDue(Instant now)
    {
        if (now < NextDeadline) yield break;
        for (var taken = 0; taken < config.ResumedAtOnce && _due.TryPop(now, out var place); taken++)
        {
            Remove(place);
            yield return place;
        }

        if (_due.NextDeadline <= now) _pausedUntil = now + config.ResumeInterval;
    }

    /// <summary>The slots whose command to this manager is unanswered.</summary>
    public IReadOnlyList<SlotPlace> AskedOf(NodeId manager) =>
        _asked.TryGetValue(manager, out var places) ? [.. places.Keys] : [];

    public void CheckInvariants()
    {
        Invariant.Holds(_askedOf.Count == _asked.Values.Sum(places => places.Count));
        foreach (var (place, manager) in _askedOf.Entries)
        {
            Invariant.Holds(_due.TryGet(place, out _));
            Invariant.Holds(_asked[manager].ContainsKey(place));
        }
    }
}
