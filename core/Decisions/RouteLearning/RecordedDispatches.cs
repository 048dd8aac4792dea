using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A slot that was sent to a datacenter.</summary>
/// <param name="Sequence">Rises with every dispatch of the gate.</param>
/// <param name="Added">Time that the datacenter added to the slot's own time; null before the result.</param>
public readonly record struct RecordedDispatch(
    DatacenterName Datacenter, long Sequence, Instant At, Duration? Added)
{
    /// <summary>Whether the datacenter has confirmed the reservation.</summary>
    public bool IsReserved { get; init; }
}

/// <summary>A gate's record of when it sent slots to datacenters. Results then show how much time a
/// datacenter adds.</summary>
[Fingerprinted]
public sealed partial class RecordedDispatches
{
    /// <summary>How long a dispatch without a result is kept after its job's deadline.</summary>
    public static readonly Duration KeptAfterDeadline = Duration.FromSeconds(600);

    /// <summary>How many dispatches are kept; the oldest are dropped.</summary>
    public const int DispatchesMax = 200_000;

    private readonly LaneTable<SlotId, RecordedDispatch> _dispatches = new(lanes: 1);
    private readonly DeadlineQueue<SlotId> _deadlines = new();
    private long _sequence;

    public int Count => _dispatches.Count;

    /// <summary>Records that a slot was sent to a datacenter. A repeat changes nothing; another datacenter
    /// starts a new record.</summary>
    /// <param name="deadline">The job's deadline.</param>
    public void Sent(JobId job, int slot, DatacenterName datacenter, Instant deadline, Instant now)
    {
        var key = new SlotId(job, slot);
        var at = _dispatches.Find(key);
        if (at >= 0 && _dispatches.ValueAt(at).Datacenter == datacenter) return;
        if (at >= 0) Remove(at);
        if (_dispatches.Count == DispatchesMax) Remove(_dispatches.OldestIn(0));
        _dispatches.Add(key, new RecordedDispatch(datacenter, ++_sequence, now, Added: null), 0);
        _deadlines.Set(key, deadline + KeptAfterDeadline);
    }

    /// <summary>Records that a slot is reserved. Only the first time returns its dispatch.</summary>
    public RecordedDispatch? Reserve(JobId job, int slot, DatacenterName datacenter)
    {
        var at = _dispatches.Find(new SlotId(job, slot));
        if (at < 0 || _dispatches.ValueAt(at) is not { IsReserved: false } sent) return null;
        if (sent.Datacenter != datacenter) return null;
        _dispatches.ValueAt(at) = sent with { IsReserved = true };
        return sent;
    }

    /// <summary>Records the first report of a result.</summary>
    /// <param name="held">How long the slot waited and ran, by the datacenter's clock.</param>
    public void Finished(JobId job, int slot, DatacenterName datacenter, Duration held, Instant now)
    {
        var at = _dispatches.Find(new SlotId(job, slot));
        if (at < 0 || _dispatches.ValueAt(at) is not { Added: null } sent) return;
        if (sent.Datacenter != datacenter) return;
        _dispatches.ValueAt(at) = sent with { Added = Duration.Longer(Duration.Zero, now - sent.At - held) };
    }

    /// <summary>Takes the dispatch that a final result belongs to; false if there is none.</summary>
    public bool TryEnd(JobId job, int slot, DatacenterName datacenter, out RecordedDispatch dispatch)
    {
        dispatch = default;
        var at = _dispatches.Find(new SlotId(job, slot));
        if (at < 0 || _dispatches.ValueAt(at).Datacenter != datacenter) return false;
        dispatch = _dispatches.ValueAt(at);
        Remove(at);
        return true;
    }

    /// <summary>Drops a dispatch that nothing can be learned from.</summary>
    public void Forget(JobId job, int slot)
    {
        var at = _dispatches.Find(new SlotId(job, slot));
        if (at >= 0) Remove(at);
    }

    /// <summary>Drops dispatches that should have ended long ago.</summary>
    public void Expire(Instant now)
    {
        while (_deadlines.TryPop(now, out var key)) _dispatches.Remove(key);
    }

    public void CheckInvariants()
    {
        _dispatches.CheckInvariants();
        Invariant.Holds(_dispatches.Count <= DispatchesMax);
        Invariant.Holds(_deadlines.Count <= _dispatches.Count);
    }

    private void Remove(int at)
    {
        _deadlines.Remove(_dispatches.KeyAt(at));
        _dispatches.Remove(at);
    }
}
