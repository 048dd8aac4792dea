using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Reserved slots that wait for cores, ordered by the submission of their jobs.</summary>
internal sealed class WaitingSlots
{
    private readonly SortedKeys<(WallTime Submitted, SlotPlace Place)> _inOrder = [];
    [NotInFingerprint("follows from _inOrder")]
    private readonly SortedMap<SlotPlace, WallTime> _submitted = [];

    public int Count => _inOrder.Count;

    public IEnumerable<SlotPlace> InOrder => _inOrder.Select(slot => slot.Place);

    public void Add(SlotPlace place, WallTime submitted)
    {
        if (_submitted.TryAdd(place, submitted)) _inOrder.Add((submitted, place));
    }

    public void Remove(SlotPlace place)
    {
        if (_submitted.Remove(place, out var submitted)) _inOrder.Remove((submitted, place));
    }

    public void CheckInvariants() => Invariant.Holds(_inOrder.Count == _submitted.Count);

    public void AddTo(ref Fingerprint fingerprint)
    {
        foreach (var (submitted, place) in _inOrder)
        {
            fingerprint.Add(submitted.UnixMilliseconds);
            place.AddTo(ref fingerprint);
        }
    }
}
