using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>A slot of a job that this gate leads: what the ledger has, and what only the leader knows. It is
/// valid until the next entry is applied.</summary>
internal readonly record struct LedSlot(LedgerJob Job, LedgerSlot Stored, SlotLife Life)
{
    public SlotId Id => new(Job.Id, Stored.Slot);

    public SlotKey Key => Stored.KeyIn(Job.Id);

    public int Group => Job.Id.Group;

    public string Datacenter => Stored.Datacenter;

    /// <summary>Whether the job has ended or is being cancelled.</summary>
    public bool IsUnwanted => Job.IsEnded || Job.IsCancelling;

    /// <summary>How long its load may go on without a gate; null unless it runs, and its job wants a lost
    /// part to move.</summary>
    public Duration? Term =>
        Stored.Stage == SlotStage.Starting && !IsUnwanted && Job.Terms.StopWithoutGate is { } term
        && Job.Spec.Datacenters.MovesOnLoss
            ? term
            : null;

    /// <summary>What keeps its part from moving, by the newest numbers.</summary>
    public MoveObstacle FindObstacle() => Term is null
        ? MoveObstacle.NotWanted
        : LostSlots.FindObstacle(Job, Life.Loss?.Outcome ?? LastNumbers.GetNewest(this));
}
