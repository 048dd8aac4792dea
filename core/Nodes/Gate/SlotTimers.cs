using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>When a gate looks at each slot again, and which manager should answer until then.</summary>
/// <remarks>Each slot has at most one timer, so at most one command in flight.</remarks>
internal sealed class SlotTimers
{
    private const int BurstMax = 2048;

    private static readonly Duration Pace = Duration.FromMicroseconds(100);

    private readonly DeadlineQueue<SlotPlace> _due = new();
    private readonly ArrivalTable<SlotPlace, NodeId> _askedOf = new();
    [NotInFingerprint("follows from _askedOf and _due")]
    private readonly SortedMap<NodeId, ArrivalTable<SlotPlace, Instant>> _asked = [];
    private Instant _burstAt;
    private Instant _pacedUntil;
    private int _burst;

    public Instant NextDeadline => _due.NextDeadline;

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

    /// <summary>Whether the slot's command has to wait, because too many leave at once. After a broken
    /// connection, a gate asks about all its slots again. If that took longer than the time to a resend, it
    /// would do nothing else.</summary>
    public bool PutsOff(SlotPlace place, Instant now)
    {
        if (now != _burstAt) (_burstAt, _burst) = (now, 0);
        if (++_burst <= BurstMax) return false;
        _pacedUntil = Instant.Later(_pacedUntil, now) + Pace;
        Wait(place, _pacedUntil);
        return true;
    }

    public void Remove(SlotPlace place)
    {
        _due.Remove(place);
        if (!_askedOf.Remove(place, out var manager)) return;
        _asked[manager].Remove(place);
        if (_asked[manager].Count == 0) _asked.Remove(manager);
    }

    public bool TryPop(Instant now, out SlotPlace place)
    {
        if (!_due.TryPop(now, out place)) return false;
        Remove(place);
        return true;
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

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_burstAt);
        fingerprint.Add(_pacedUntil);
        fingerprint.Add((long)_burst);
        _due.AddTo(ref fingerprint, place =>
        {
            var hash = default(Fingerprint);
            place.AddTo(ref hash);
            return hash.Value;
        });
        foreach (var (place, manager) in _askedOf.Entries)
        {
            place.AddTo(ref fingerprint);
            fingerprint.Add(manager);
        }
    }
}
