using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>When the gates are told about the progress of each started slot.</summary>
[Fingerprinted]
internal sealed partial class ProgressTimes(DispatchContext context)
{
    private readonly DeadlineQueue<SlotKey> _dueAt = new();
    private readonly SortedMap<SlotKey, Instant> _toldAt = [];

    public Instant NextDeadline => _dueAt.NextDeadline;

    /// <summary>Something changed that users see in the status.</summary>
    public void Mark(SlotKey slot)
    {
        if (context.Ledger.Find(slot) is not { IsStarted: true, Outcome: null, Spec: var spec }) return;
        if (_dueAt.TryGet(slot, out _)) return;
        var interval = ProgressPace.IntervalOf(spec.Workflows.Count * spec.Datacenters.Count);
        var isFirst = !_toldAt.TryGetValue(slot, out var last);
        _dueAt.Set(slot, isFirst ? context.Now : Instant.Later(context.Now, last + interval));
    }

    /// <summary>Takes a slot whose report is due.</summary>
    public bool TryTake(out SlotKey slot)
    {
        if (!_dueAt.TryPop(context.Now, out slot)) return false;
        _toldAt[slot] = context.Now;
        return true;
    }

    /// <summary>The slot has ended: its outcome says everything.</summary>
    public void End(SlotKey slot)
    {
        _dueAt.Remove(slot);
        _toldAt.Remove(slot);
    }
}
