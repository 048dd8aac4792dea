using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Slots for which one kind of entry is proposed and not yet committed, with the fences of the
/// commands.</summary>
[Fingerprinted]
internal sealed partial class ProposedFences
{
    private readonly SortedMap<SlotKey, long> _fences = [];

    public int Count => _fences.Count;

    public IEnumerable<SlotKey> Slots => _fences.Keys;

    public bool Contains(SlotKey slot) => _fences.ContainsKey(slot);

    /// <summary>Whether this command, or a newer one, is proposed.</summary>
    public bool Contains(SlotKey slot, long fence) =>
        _fences.TryGetValue(slot, out var known) && known >= fence;

    public void Add(SlotKey slot, long fence) => _fences[slot] = fence;

    /// <summary>The entry is committed. A newer command still waits for its own.</summary>
    public void Commit(SlotKey slot, long fence)
    {
        if (_fences.TryGetValue(slot, out var known) && known <= fence) _fences.Remove(slot);
    }
}
