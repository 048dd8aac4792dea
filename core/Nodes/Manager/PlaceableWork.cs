using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Ready workflows whose slots are still wanted. Only these are considered for placement.</summary>
[Fingerprinted]
internal sealed partial class PlaceableWork
{
    private readonly SortedMap<long, ReadyWorkflow> _inOrder = [];
    [NotInFingerprint("follows from _inOrder")]
    private readonly SortedMap<SlotKey, IReadOnlyList<ReadyWorkflow>> _bySlot = [];

    // When each slot stops being wanted, unless a gate confirms it again.
    private readonly DeadlineQueue<SlotKey> _until = new();

    /// <summary>In the order in which they became ready.</summary>
    public IReadOnlyCollection<ReadyWorkflow> InOrder => _inOrder.Values;

    public bool Contains(ReadyWorkflow ready) =>
        _inOrder.TryGetValue(ready.Sequence, out var known) && known == ready;

    /// <summary>Whether the slot has ready workflows and is wanted.</summary>
    public bool Contains(SlotKey slot) => _bySlot.ContainsKey(slot);

    /// <summary>Replaces the ready workflows of a slot that is wanted until then.</summary>
    public void Set(SlotKey slot, IReadOnlyList<ReadyWorkflow> ready, Instant until)
    {
        Remove(slot);
        if (ready.Count == 0) return;
        foreach (var workflow in ready) _inOrder.Add(workflow.Sequence, workflow);
        _bySlot.Add(slot, ready);
        _until.Set(slot, until);
    }

    /// <summary>The slot is wanted for longer.</summary>
    public void Prolong(SlotKey slot, Instant until)
    {
        if (_bySlot.ContainsKey(slot)) _until.Set(slot, until);
    }

    public void Remove(SlotKey slot)
    {
        _until.Remove(slot);
        if (!_bySlot.Remove(slot, out var ready)) return;
        foreach (var workflow in ready) _inOrder.Remove(workflow.Sequence);
    }

    /// <summary>Removes slots that no gate has confirmed for too long.</summary>
    public void LetGo(Instant now)
    {
        while (_until.TryPop(now, out var slot)) Remove(slot);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_inOrder.Count == _bySlot.Values.Sum(ready => ready.Count));
        Invariant.Holds(_until.Count == _bySlot.Count);
    }
}
