namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>A workflow of a started slot, as its manager sees it.</summary>
public abstract record LocalWorkflow
{
    private LocalWorkflow() { }

    /// <summary>It needs no worker now: it waits for other workflows, pauses, or was skipped.</summary>
    public sealed record Resting : LocalWorkflow;

    /// <summary>It waits for its next attempt.</summary>
    /// <param name="HasWorker">Whether a worker that takes work is large enough.</param>
    /// <param name="HasCores">Whether such a worker has the free cores.</param>
    /// <param name="NeedsRetry">Whether the gates must grant the attempt first.</param>
    /// <param name="WasLost">Whether its last attempt was lost.</param>
    /// <param name="WasUnheard">Whether this manager has no numbers of that attempt.</param>
    public sealed record Due(bool HasWorker, bool HasCores, bool NeedsRetry, bool WasLost, bool WasUnheard)
        : LocalWorkflow;

    /// <summary>An attempt runs, or is about to start.</summary>
    public sealed record Running : LocalWorkflow;

    public sealed record Ended(WorkflowEnd End) : LocalWorkflow;
}

/// <summary>How the last attempt of a workflow ended. A kill by its guard is a failure.</summary>
public enum WorkflowEnd : byte { Completed, Cancelled, Lost, Failed }

/// <summary>What the datacenter of a part that may move lacks for its load. If several apply, the later one
/// counts.</summary>
public enum PartLack : byte
{
    None,

    /// <summary>Lost load has free cores here, and needs a retry.</summary>
    Retry,

    /// <summary>Lost load has no free cores here, or no worker can take a workflow, or the datacenter is
    /// about to stop.</summary>
    Cores,

    /// <summary>Lost load gets no further attempt here, or nothing of the part runs or can go on.</summary>
    Everything,
}

/// <summary>What keeps a part from moving.</summary>
public enum MoveObstacle : byte
{
    None,

    /// <summary>The job does not ask for moves, or the slot does not run.</summary>
    NotWanted,

    /// <summary>The job has no retries left.</summary>
    NoRetries,

    /// <summary>The job has had as many slots as a job may have.</summary>
    NoSlots,

    /// <summary>A workflow has failed, which another datacenter would not mend.</summary>
    WorkflowFailed,
}

/// <summary>The part of a running slot. The default lacks nothing.</summary>
/// <param name="HasRoomElsewhere">Whether another datacenter has free cores for it.</param>
public readonly record struct RunningPart(
    PartLack Lack, bool HasRoomElsewhere, MoveObstacle Obstacle = MoveObstacle.None);

/// <summary>Why a slot was cancelled.</summary>
public enum CancelCause : byte
{
    /// <summary>It was not cancelled, or its load is not wanted anywhere.</summary>
    Other,

    /// <summary>Its datacenter reached no gate in time.</summary>
    NoGate,

    /// <summary>The gate has stopped it in order to move its part.</summary>
    PartMoves,
}

/// <summary>The part of a slot that its datacenter has ended.</summary>
public readonly record struct EndedPart(
    CancelCause Cause, bool HasFailed, IReadOnlyList<EndedWorkflow> Workflows);

/// <param name="MayRepeat">Whether another attempt could mend it and do no harm.</param>
/// <param name="IsExhausted">Whether it was denied a retry.</param>
/// <param name="IsHandedOver">Whether its worker gave it up in order to stop.</param>
public readonly record struct EndedWorkflow(
    WorkflowEnd End, bool MayRepeat, bool IsExhausted, bool IsHandedOver)
{
    /// <summary>A failure that waited for its retry counts as a loss, because the part's next slot is that
    /// retry.</summary>
    public bool CountsAsLost => MayRepeat && !IsExhausted;
}

public enum PartFate : byte
{
    /// <summary>The slot's outcome is final.</summary>
    Stays,

    /// <summary>A new slot goes on with it, for one retry.</summary>
    Moves,

    /// <summary>The same without a retry, because all its load has stopped in order.</summary>
    HandedOver,
}
