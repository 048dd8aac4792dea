namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Decides where lost load goes on: with a retry in its datacenter, or with its whole part in
/// another one (AD-44).</summary>
/// <remarks>Managers, gates and the gates' ledger each ask one of these questions. They only collect the
/// facts.</remarks>
public static class RetryOrMove
{
    /// <summary>At the manager: what the datacenter lacks for a started part that may move.</summary>
    /// <param name="isLeaving">Whether the datacenter is about to stop.</param>
    public static PartLack FindLack(IReadOnlyList<LocalWorkflow> workflows, bool isLeaving)
    {
        if (workflows.Any(one => one is LocalWorkflow.Ended(WorkflowEnd.Failed or WorkflowEnd.Cancelled)))
            return PartLack.None;
        var isIdle = !workflows.Any(workflow => workflow is LocalWorkflow.Running);
        return workflows.Select(workflow => FindLack(workflow, isIdle))
            .Append(isLeaving ? PartLack.Cores : PartLack.None).Max();
    }

    /// <summary>At a new leader, which may still find workers: null if more of them would change the lack.
    /// </summary>
    /// <remarks>Any other lack is told at once, or a manager that keeps restarting would hold its parts
    /// forever.</remarks>
    public static PartLack? FindSureLack(IReadOnlyList<LocalWorkflow> workflows, bool isLeaving)
    {
        var lack = FindLack(workflows, isLeaving);
        var withWorkers = workflows.Select(one =>
            one is LocalWorkflow.Due due ? due with { HasWorker = true, HasCores = true } : one);
        return FindLack([.. withWorkers], isLeaving) == lack ? lack : null;
    }

    /// <summary>At the gate: a datacenter without workers lacks everything, whatever its manager says.
    /// </summary>
    public static PartLack CorrectLack(PartLack told, bool hasWorkers) =>
        hasWorkers ? told : PartLack.Everything;

    /// <summary>At the gate and in its ledger: what keeps a part from moving. The part of a silent datacenter
    /// moves if nothing does.</summary>
    public static MoveObstacle FindObstacle(
        bool movesOnLoss, int retriesLeft, int slotsLeft, IEnumerable<WorkflowEnd> workflows)
    {
        if (!movesOnLoss) return MoveObstacle.NotWanted;
        if (retriesLeft == 0) return MoveObstacle.NoRetries;
        if (slotsLeft == 0) return MoveObstacle.NoSlots;
        return workflows.Contains(WorkflowEnd.Failed) ? MoveObstacle.WorkflowFailed : MoveObstacle.None;
    }

    /// <summary>At the gate: whether a running part is stopped, so that it can move.</summary>
    /// <param name="wantsLastRetry">Whether it asks for the job's last retry. A move brings back all lost
    /// workflows for one retry, so the last one is kept for that.</param>
    public static bool MustStop(RunningPart part, bool wantsLastRetry) =>
        part.Obstacle == MoveObstacle.None && part.Lack switch
        {
            PartLack.None => false,
            PartLack.Retry => wantsLastRetry,
            // A part that still makes some load stops only for a place where it can make all.
            PartLack.Cores => wantsLastRetry || part.HasRoomElsewhere,
            PartLack.Everything => true,
        };

    /// <summary>At the gate: a part that has ended moves only if its datacenter was the cause.</summary>
    public static PartFate ChooseAtEnd(EndedPart part, MoveObstacle obstacle)
    {
        if (obstacle != MoveObstacle.None) return PartFate.Stays;
        if (part.Workflows.Any(one => one.End == WorkflowEnd.Failed && !one.CountsAsLost))
            return PartFate.Stays;
        var hasOnlyLosses = part.Workflows.All(one => one.End is WorkflowEnd.Completed or WorkflowEnd.Lost);
        return part.Cause switch
        {
            CancelCause.PartMoves when part.Workflows.All(HasStoppedInOrder) => PartFate.HandedOver,
            CancelCause.PartMoves or CancelCause.NoGate => PartFate.Moves,
            CancelCause.Other => part.HasFailed && hasOnlyLosses ? PartFate.Moves : PartFate.Stays,
        };
    }

    /// <param name="isIdle">Whether nothing of the part runs, so that its stop costs no load.</param>
    private static PartLack FindLack(LocalWorkflow workflow, bool isIdle)
    {
        if (workflow is LocalWorkflow.Ended(WorkflowEnd.Lost)) return PartLack.Everything;
        if (workflow is not LocalWorkflow.Due due) return PartLack.None;
        if (!due.HasWorker) return isIdle ? PartLack.Everything : PartLack.Cores;
        if (!due.WasLost) return PartLack.None;
        // The gates know how far its load had come, and this manager does not.
        if (isIdle && due.WasUnheard) return PartLack.Everything;
        if (!due.HasCores) return PartLack.Cores;
        return due.NeedsRetry ? PartLack.Retry : PartLack.None;
    }

    private static bool HasStoppedInOrder(EndedWorkflow workflow) =>
        workflow.End is WorkflowEnd.Completed or WorkflowEnd.Cancelled || workflow.IsHandedOver;
}
