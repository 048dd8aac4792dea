using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>What the leader knows of an open job besides the ledger, at one moment.</summary>
/// <param name="Slots">One for each slot of the job.</param>
internal sealed record LiveFacts(IReadOnlyList<LiveSlot> Slots)
{
    /// <inheritdoc cref="JobStatus.Revision"/>
    public long Revision { get; init; }

    /// <summary>When its cancellation ends at the latest; null without one.</summary>
    public WallTime? StopsBy { get; init; }

    /// <inheritdoc cref="JobStatus.SharedWith"/>
    public IReadOnlyList<OtherJob> SharedWith { get; init; } = [];

    /// <inheritdoc cref="JobStatus.Slo"/>
    public IReadOnlyList<string> Slo { get; init; } = [];

    /// <summary>The job that runs its <c>before</c> or <c>after</c> steps now; null without one.</summary>
    public (LedgerJob Job, LiveFacts Live)? Child { get; init; }
}

/// <summary>What the leader knows of a slot and its datacenter.</summary>
internal sealed record LiveSlot
{
    /// <summary>For the slots of an ended job.</summary>
    public static readonly LiveSlot Unknown = new();

    public Confirmation Confirmed { get; init; }

    /// <summary>The datacenter's newest report.</summary>
    public IReadOnlyList<WorkflowProgress> Workflows { get; init; } = [];

    /// <summary>Why no datacenter takes it; empty if one has, or none was tried.</summary>
    public string WhyUnplaced { get; init; } = "";

    /// <summary>Null unless it is reserved and waits for cores.</summary>
    public QueuePlace? Queue { get; init; }

    /// <summary>Null unless it runs in a datacenter that has fallen silent.</summary>
    public (Wait Wait, MoveObstacle Obstacle)? LostContact { get; init; }

    /// <summary>Why its datacenter will not answer until an operator acts; null if it may.</summary>
    public string? Blocker { get; init; }

    /// <summary>Whether the heartbeats of its datacenter are missing.</summary>
    public bool IsDatacenterSilent { get; init; }

    public bool HasNoWorkers { get; init; }

    /// <summary>Whether an earlier leader started it, and so got its reports.</summary>
    public bool IsInherited { get; init; }

    /// <inheritdoc cref="SlotStatus.SilentFor"/>
    public Duration? SilentFor { get; init; }

    /// <inheritdoc cref="SlotStatus.LoadUntil"/>
    public WallTime? LoadUntil { get; init; }
}

/// <summary>What a datacenter has last confirmed of a slot.</summary>
internal enum Confirmation : byte { None, Queued, Holding, Running }

/// <param name="Cores">How many the slot needs.</param>
/// <param name="Ahead">Workflows ahead of it.</param>
/// <param name="Wait">Until it expects them, which may be past; null if no worker can take it.</param>
/// <param name="Until">The same as a time.</param>
internal sealed record QueuePlace(long Cores, int Ahead, Duration? Wait, WallTime? Until);
