using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

// ---- The free cores of all datacenters, at each gate: GateCapacity. Its verdict is CapacityVerdict.

public abstract record CapacityInput
{
    private CapacityInput() { }

    /// <param name="Incarnation">Rises with every start of the gate.</param>
    public sealed record Started(NodeId Gate, long Incarnation) : CapacityInput;

    /// <summary>The heartbeat of a leading manager has arrived.</summary>
    public sealed record Reported(ManagerCapacity Report) : CapacityInput;

    /// <summary>This gate has asked a manager to reserve a slot.</summary>
    public sealed record Dispatched(JobId Job, int Slot, DatacenterName Datacenter, NodeId Manager, int Cores)
        : CapacityInput;

    /// <param name="HasCores">False if the slot waits. It then takes no cores from others.</param>
    public sealed record Reserved(JobId Job, int Slot, bool HasCores) : CapacityInput;

    /// <summary>The slot was refused, has moved or has ended.</summary>
    public sealed record Released(JobId Job, int Slot) : CapacityInput;

    /// <summary>Another gate has told of its debits.</summary>
    public sealed record DebitsHeard(DebitReport Debits) : CapacityInput;

    /// <summary>This gate has other news for its peers, and sends its debits along.</summary>
    public sealed record Gossiping : CapacityInput;

    public sealed record Tick : CapacityInput;
}

/// <summary>Tells the other gates of this gate's debits.</summary>
public sealed record CapacityEffect(DebitReport Debits);

// ---- Slots that wait for cores, at the gate that leads their jobs: SlotSpillover

public abstract record SpillInput
{
    private SpillInput() { }

    /// <summary>A datacenter has reserved a slot of the job, and has no cores for it yet.</summary>
    public sealed record Queued(JobId Job, WallTime Submitted) : SpillInput;

    /// <summary>No slot of the job waits any more, or another gate leads it.</summary>
    public sealed record Left(JobId Job) : SpillInput;

    /// <summary>A datacenter has reported its cores.</summary>
    /// <param name="HasMoreRoom">Whether they may be enough for a job that they were not enough for.</param>
    public sealed record Reported(bool HasMoreRoom) : SpillInput;

    /// <summary>A datacenter has reported that it has no workers.</summary>
    public sealed record Emptied(string Datacenter) : SpillInput;

    /// <summary>A finding against the datacenter has begun, or was renewed.</summary>
    public sealed record Blamed(string Datacenter) : SpillInput;

    /// <summary>Another gate wants these cores, in place of those that it wanted before.</summary>
    public sealed record BidsHeard(NodeId Gate, IReadOnlyList<CoreBid> Bids) : SpillInput;

    public sealed record Tick : SpillInput;
}

public abstract record SpillEffect
{
    private SpillEffect() { }

    /// <summary>Proposes to move the slot to idle cores.</summary>
    public sealed record Move(JobId Job, int Slot, string To) : SpillEffect;

    /// <summary>Proposes to move the slot to the best other datacenter, even if it must wait there.</summary>
    public sealed record Evacuate(JobId Job, int Slot) : SpillEffect;

    /// <summary>Proposes to move the slot away from a finding, even if it must wait.</summary>
    public sealed record Avoid(JobId Job, int Slot, string To) : SpillEffect;

    /// <summary>Tells the other gates which cores this one wants.</summary>
    public sealed record Bid(IReadOnlyList<CoreBid> Bids) : SpillEffect;
}

public enum SpillVerdict : byte
{
    Accepted,

    /// <summary>The queued job moves, or may after a short wait for bids.</summary>
    Moving,
}

/// <summary>What <see cref="SlotSpillover"/> reads of its gate.</summary>
public interface ISpilloverView
{
    /// <summary>Whether no other gate leads jobs.</summary>
    bool LeadsAll { get; }

    bool IsEnabled { get; }

    /// <summary>The datacenters whose workers all drain.</summary>
    IEnumerable<string> Drained { get; }

    bool HasIdleCores(Instant now);

    /// <summary>Whether the job may use more datacenters than it has slots. Otherwise none can move.
    /// </summary>
    bool HasChoice(JobId job);

    /// <summary>The datacenters with idle cores, less the debits. They are copies to try moves on.</summary>
    List<IDraftRoom> DraftRooms(Instant now);

    /// <summary>The job's slots that wait, and have no entry on its way.</summary>
    IEnumerable<QueuedSlot> QueuedOf(JobId job, Instant now);

    /// <summary>The datacenters that the slot may move to, best first.</summary>
    IEnumerable<string> ListEligible(QueuedSlot slot, Instant now);

    /// <summary>The best datacenter without a finding, if one applies to the slot where it is; else null.
    /// </summary>
    string? FindRefuge(QueuedSlot slot, Instant now);

    /// <summary>What <see cref="GateCapacity.MayLeave"/> says of the move.</summary>
    bool MayLeave(QueuedSlot slot, IDraftRoom to, Duration wait);
}

/// <summary>The idle cores of a datacenter by its last heartbeat.</summary>
public interface IDraftRoom
{
    string Name { get; }

    /// <summary>When that heartbeat came.</summary>
    Instant At { get; }

    bool IsUsedUp { get; }

    /// <summary>Whether the job may run there, and would get its cores at once.</summary>
    bool Fits(JobId job, Instant now);

    /// <summary>Takes the cores that the job begins with, and returns them as bids.</summary>
    IReadOnlyList<CoreBid> Take(JobId job, Instant now);

    void Take(CoreBid bid, Instant now);
}

/// <param name="Waited">The time since its job was submitted.</param>
/// <param name="CoresAt">When its datacenter expects cores for it; never if it cannot tell.</param>
/// <param name="MovedAt">When it last left a datacenter; null if never.</param>
/// <param name="Spare">How many of its job's slots the job can do without.</param>
public readonly record struct QueuedSlot(
    JobId Job, int Slot, string Datacenter, Duration Waited, Instant CoresAt, Instant? MovedAt, int Spare);
