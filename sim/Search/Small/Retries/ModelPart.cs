using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>What a datacenter has for the next attempt.</summary>
internal enum Supply { FreeCores, NoCores, NoWorker }

/// <summary>What a manager says of its part, beside when the manual wants the part to move.</summary>
internal sealed record PartReport(
    PartLack Lack, bool HasNoWorker, bool MovesAlways, bool MovesToRoom, bool MovesForLastRetry);

/// <summary>What has really happened to the workflows of one slot, and what the manual's section "A
/// datacenter is lost" makes of that.</summary>
internal sealed class ModelPart(int workflows)
{
    private readonly Workflow[] _workflows = [.. Enumerable.Range(0, workflows).Select(_ => new Workflow())];

    private enum Stage { Ready, Running, NeedsRetry, Over }

    public Supply Supply { get; set; }

    /// <summary>Whether the datacenter is about to stop.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Null unless the slot was stopped.</summary>
    public CancelCause? Stop { get; set; }

    private bool HasFailed => _workflows.Any(one => one is { Stage: Stage.Over, End: WorkflowEnd.Failed });

    private bool HasLostLoad => _workflows.Any(one => one is { Stage: Stage.Over, End: WorkflowEnd.Lost });

    public static EndedWorkflow DescribeEnd(AttemptOutcome outcome, WorkflowSpec workflow) =>
        new(GetEnd(outcome), outcome.MayBeRetried(workflow), outcome.IsExhausted, outcome.IsHandedOver);

    public int CountHandovers(int workflow) => _workflows[workflow].Handovers;

    public bool IsHandedOver(int workflow) => _workflows[workflow].IsHandedOver;

    public void OnStarted(int workflow) => _workflows[workflow].Stage = Stage.Running;

    public void OnGranted(int workflow) => _workflows[workflow].Stage = Stage.Ready;

    public void OnGivenUp(int workflow) => _workflows[workflow].Stage = Stage.Over;

    public void OnEnded(int index, AttemptOutcome outcome)
    {
        var workflow = _workflows[index];
        workflow.End = GetEnd(outcome);
        workflow.IsHandedOver = outcome.IsHandedOver;
        if (outcome.IsHandedOver) workflow.Handovers++;
        workflow.Stage = outcome switch
        {
            { IsHandedOver: true } => Stage.Ready,
            { State: AttemptState.Failed or AttemptState.Lost } => Stage.NeedsRetry,
            _ => Stage.Over,
        };
    }

    public PartReport CreateReport()
    {
        var lack = RetryOrMove.FindLack([.. _workflows.Select(Describe)], IsLeaving);
        var hasNoWorker = Supply == Supply.NoWorker;
        if (HasFailed) return new PartReport(lack, hasNoWorker, false, false, false);

        var waiting = _workflows.Where(one => one.Stage is Stage.Ready or Stage.NeedsRetry).ToList();
        var lost = waiting.FindAll(one => one.End == WorkflowEnd.Lost);
        var isStuck = hasNoWorker && waiting.Count > 0;
        var lacksCores = IsLeaving || isStuck || (Supply == Supply.NoCores && lost.Count > 0);
        return new PartReport(
            lack, hasNoWorker,
            MovesAlways: HasLostLoad || (isStuck && _workflows.All(one => one.Stage != Stage.Running)),
            MovesToRoom: lacksCores,
            MovesForLastRetry: lacksCores || lost.Exists(one => one.Stage == Stage.NeedsRetry));
    }

    /// <summary>What follows the end of the slot, if the job allows a move.</summary>
    public PartFate GetFate()
    {
        if (HasFailed || (Stop is null && !HasLostLoad)) return PartFate.Stays;
        var isInOrder = _workflows.All(
            one => one.IsHandedOver || one.End is not (WorkflowEnd.Lost or WorkflowEnd.Failed));
        return isInOrder && Stop == CancelCause.PartMoves ? PartFate.HandedOver : PartFate.Moves;
    }

    private static WorkflowEnd GetEnd(AttemptOutcome outcome) => outcome.State switch
    {
        AttemptState.Completed => WorkflowEnd.Completed,
        AttemptState.Cancelled => WorkflowEnd.Cancelled,
        AttemptState.Lost => WorkflowEnd.Lost,
        AttemptState.Failed or AttemptState.KilledByGuard => WorkflowEnd.Failed,
    };

    private LocalWorkflow Describe(Workflow workflow) => workflow.Stage switch
    {
        Stage.Running => new LocalWorkflow.Running(),
        Stage.Over => new LocalWorkflow.Ended(workflow.End),
        Stage.Ready or Stage.NeedsRetry => new LocalWorkflow.Due(
            Supply != Supply.NoWorker, Supply == Supply.FreeCores, workflow.Stage == Stage.NeedsRetry,
            workflow.End == WorkflowEnd.Lost, WasUnheard: false),
    };

    private sealed class Workflow
    {
        public Stage Stage { get; set; }

        /// <summary>How its last attempt has ended.</summary>
        public WorkflowEnd End { get; set; }

        public bool IsHandedOver { get; set; }

        public int Handovers { get; set; }
    }
}
