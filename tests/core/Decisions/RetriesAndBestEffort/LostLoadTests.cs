using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Tests.Core.Decisions.RetriesAndBestEffort;

/// <summary>Where lost load goes on: with a retry in its datacenter, or with its part in another
/// one.</summary>
public sealed class LostLoadTests : IBudgetLedger
{
    private static readonly NodeId Manager = NodeId.Of("manager");
    private static readonly AttemptKey Next = new(new SlotKey(new JobId(0, 1), 0, 1), 0, 2);

    private readonly Outbox<BudgetEffect> _effects = new();
    private CountedRetries _retries = new(3, 3, [], []);

    [Theory]
    [InlineData(PartLack.None, false, 3, BudgetVerdict.Counting)]
    [InlineData(PartLack.None, false, 1, BudgetVerdict.Counting)]
    [InlineData(PartLack.Retry, true, 2, BudgetVerdict.Counting)]
    [InlineData(PartLack.Retry, false, 1, BudgetVerdict.Moving)]
    [InlineData(PartLack.Cores, false, 3, BudgetVerdict.Counting)]
    [InlineData(PartLack.Cores, true, 3, BudgetVerdict.Moving)]
    [InlineData(PartLack.Everything, false, 3, BudgetVerdict.Moving)]
    public void Lost_load_gets_a_retry_unless_its_part_must_move(
        PartLack lack, bool hasRoomElsewhere, int retries, BudgetVerdict expected)
    {
        _retries = new CountedRetries(retries, retries, [], []);

        var verdict = When(new BudgetInput.Asked(Manager, Next) { Part = new(lack, hasRoomElsewhere) });

        BudgetEffect effect = expected == BudgetVerdict.Moving
            ? new BudgetEffect.StopPart(Manager, Next.Slot)
            : new BudgetEffect.ProposeCount(Next);
        Assert.Equal((expected, effect), (verdict, Assert.Single(_effects.Effects)));
    }

    [Fact]
    public void No_retry_is_counted_while_no_worker_could_take_it()
    {
        var verdict = When(new BudgetInput.Asked(Manager, Next) { HasNoWorker = true });

        Assert.Equal(BudgetVerdict.Waiting, verdict);
        Assert.Empty(_effects.Effects);
    }

    [Theory]
    [InlineData(false, BudgetVerdict.Staying)]
    [InlineData(true, BudgetVerdict.Moving)]
    public void A_part_that_still_makes_load_stops_only_for_a_place_with_room(
        bool hasRoom, BudgetVerdict expected) =>
        Assert.Equal(
            expected, When(new BudgetInput.Held(Manager, Next.Slot, new(PartLack.Cores, hasRoom))));

    [Fact]
    public void Only_a_repeated_question_is_a_duplicate()
    {
        var gate = new RetryBudgetGate(this);
        var asked = new BudgetInput.Asked(Manager, Next);
        Assert.Equal(BudgetVerdict.Counting, gate.Step(asked, default, _effects));
        _retries = _retries.Count(Next);

        Assert.Equal(BudgetVerdict.Granted, gate.Step(new BudgetInput.Committed(Next), default, _effects));
        Assert.Equal(BudgetVerdict.Duplicate, gate.Step(asked, default, _effects));
    }

    [Theory]
    [InlineData(true, 1, 1, WorkflowEnd.Lost, MoveObstacle.None)]
    [InlineData(false, 1, 1, WorkflowEnd.Lost, MoveObstacle.NotWanted)]
    [InlineData(true, 0, 1, WorkflowEnd.Lost, MoveObstacle.NoRetries)]
    [InlineData(true, 1, 0, WorkflowEnd.Lost, MoveObstacle.NoSlots)]
    [InlineData(true, 1, 1, WorkflowEnd.Failed, MoveObstacle.WorkflowFailed)]
    public void An_obstacle_keeps_a_part_in_place_whatever_it_lacks(
        bool isWanted, int retries, int slots, WorkflowEnd end, MoveObstacle expected)
    {
        var obstacle = RetryOrMove.FindObstacle(isWanted, retries, slots, [WorkflowEnd.Completed, end]);
        var moves = expected == MoveObstacle.None;

        Assert.Equal(expected, obstacle);
        Assert.Equal(
            moves, RetryOrMove.MustStop(new(PartLack.Everything, true, obstacle), wantsLastRetry: true));
        Assert.Equal(
            moves, RetryOrMove.ChooseAtEnd(new(CancelCause.NoGate, false, []), obstacle) != PartFate.Stays);
    }

    [Theory]
    [InlineData(CancelCause.PartMoves, WorkflowEnd.Cancelled, false, PartFate.HandedOver)]
    [InlineData(CancelCause.PartMoves, WorkflowEnd.Lost, false, PartFate.Moves)]
    [InlineData(CancelCause.PartMoves, WorkflowEnd.Failed, false, PartFate.Moves)]
    [InlineData(CancelCause.PartMoves, WorkflowEnd.Failed, true, PartFate.Stays)]
    [InlineData(CancelCause.NoGate, WorkflowEnd.Cancelled, false, PartFate.Moves)]
    [InlineData(CancelCause.Other, WorkflowEnd.Lost, true, PartFate.Moves)]
    [InlineData(CancelCause.Other, WorkflowEnd.Failed, true, PartFate.Stays)]
    [InlineData(CancelCause.Other, WorkflowEnd.Cancelled, false, PartFate.Stays)]
    [InlineData(CancelCause.Other, WorkflowEnd.Completed, false, PartFate.Stays)]
    public void An_ended_part_moves_only_if_its_datacenter_was_the_cause(
        CancelCause cause, WorkflowEnd end, bool isExhausted, PartFate expected)
    {
        var mayRepeat = end is WorkflowEnd.Lost or WorkflowEnd.Failed;
        var part = new EndedPart(
            cause,
            HasFailed: cause == CancelCause.Other && mayRepeat,
            [new(WorkflowEnd.Completed, false, false, false), new(end, mayRepeat, isExhausted, false)]);

        Assert.Equal(expected, RetryOrMove.ChooseAtEnd(part, MoveObstacle.None));
    }

    [Fact]
    public void A_new_leader_tells_at_once_what_no_further_worker_would_bring()
    {
        var lost = new LocalWorkflow.Due(
            HasWorker: false, HasCores: false, NeedsRetry: true, WasLost: true, WasUnheard: false);

        Assert.Null(Find(lost));
        Assert.Null(Find(lost with { HasWorker = true }));
        Assert.Equal(PartLack.Retry, Find(lost with { HasWorker = true, HasCores = true }));
        Assert.Equal(PartLack.Everything, Find(lost, new LocalWorkflow.Ended(WorkflowEnd.Lost)));

        static PartLack? Find(params LocalWorkflow[] all) => RetryOrMove.FindSureLack(all, isLeaving: false);
    }

    [Fact]
    public void A_part_lacks_what_its_worst_workflow_lacks()
    {
        var running = new LocalWorkflow.Running();
        var lost = new LocalWorkflow.Due(
            HasWorker: true, HasCores: true, NeedsRetry: true, WasLost: true, WasUnheard: false);

        Assert.Equal(PartLack.Retry, FindLack(running, lost));
        Assert.Equal(PartLack.None, FindLack(lost with { NeedsRetry = false }));
        Assert.Equal(PartLack.None, FindLack(lost with { WasLost = false, HasCores = false }));
        Assert.Equal(PartLack.Cores, FindLack(lost, lost with { HasCores = false }));
        Assert.Equal(PartLack.Cores, FindLack(running, lost with { HasWorker = false }));
        Assert.Equal(PartLack.Everything, FindLack(lost with { HasWorker = false }));
        Assert.Equal(PartLack.Everything, FindLack(lost with { WasUnheard = true }));
        Assert.Equal(PartLack.Everything, FindLack(running, new LocalWorkflow.Ended(WorkflowEnd.Lost)));
        Assert.Equal(PartLack.None, FindLack(lost, new LocalWorkflow.Ended(WorkflowEnd.Failed)));
        Assert.Equal(PartLack.Cores, RetryOrMove.FindLack([running], isLeaving: true));

        static PartLack FindLack(params LocalWorkflow[] all) => RetryOrMove.FindLack(all, isLeaving: false);
    }

    public CountedRetries RetriesOf(JobId job) => _retries;

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void A_failure_counts_as_a_loss_only_while_a_retry_could_mend_it(
        bool mayRepeat, bool isExhausted, bool isLoss) =>
        Assert.Equal(
            isLoss, new EndedWorkflow(WorkflowEnd.Failed, mayRepeat, isExhausted, false).CountsAsLost);

    private BudgetVerdict When(BudgetInput input) =>
        new RetryBudgetGate(this).Step(input, Instant.Zero, _effects);
}
