using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>When a gate looks at each slot again, and which manager should answer until then.</summary>
/// <remarks>Each slot has at most one timer, so at most one command in flight. A new leader or a broken
/// connection makes many slots due at once. A step takes only a few, so that new submissions do not wait for
/// all of them.</remarks>
[Fingerprinted]
internal sealed partial class SlotTimers(GateConfig config)
{
    private readonly DeadlineQueue<SlotId> _due = new();
    private readonly ArrivalTable<SlotId, NodeId> _askedOf = new();
    [NotInFingerprint("follows from _askedOf and _due")]
    private readonly SortedMap<NodeId, ArrivalTable<SlotId, Instant>> _asked = [];
    private Instant _pausedUntil;

    public Instant NextDeadline => Instant.Later(_due.NextDeadline, _pausedUntil);

    public bool Has(SlotId slot) => _due.TryGet(slot, out _);

    /// <summary>Looks at the slot again at this time.</summary>
    public void Wait(SlotId slot, Instant until)
    {
        Remove(slot);
        _due.Set(slot, until);
    }

    /// <summary>A command was sent to this manager. Without an answer it is sent again at this
    /// time.</summary>
    public void Ask(SlotId slot, NodeId manager, Instant again)
    {
        Wait(slot, again);
        _askedOf.Add(slot, manager);
        if (!_asked.TryGetValue(manager, out var slots)) _asked.Add(manager, slots = new());
        slots.Add(slot, again);
    }

    public void Remove(SlotId slot)
    {
        _due.Remove(slot);
        if (!_askedOf.Remove(slot, out var manager)) return;
        _asked[manager].Remove(slot);
        if (_asked[manager].Count == 0) _asked.Remove(manager);
    }

    /// <summary>Takes the next slots whose time has come.</summary>
    public IEnumerable<SlotId> PopDue(Instant now)
    {
        if (now < NextDeadline) yield break;
        for (var taken = 0; taken < config.ResumedAtOnce && _due.TryPop(now, out var slot); taken++)
        {
            Remove(slot);
            yield return slot;
        }

        if (_due.NextDeadline <= now) _pausedUntil = now + config.ResumeInterval;
    }

    /// <summary>The slots whose command to this manager is unanswered.</summary>
    public IReadOnlyList<SlotId> ListUnanswered(NodeId manager) =>
        _asked.TryGetValue(manager, out var slots) ? [.. slots.Keys] : [];

    public void CheckInvariants()
    {
        Invariant.Holds(_askedOf.Count == _asked.Values.Sum(slots => slots.Count));
        foreach (var (slot, manager) in _askedOf.Entries)
        {
            Invariant.Holds(_due.TryGet(slot, out _));
            Invariant.Holds(_asked[manager].ContainsKey(slot));
        }
    }
}
