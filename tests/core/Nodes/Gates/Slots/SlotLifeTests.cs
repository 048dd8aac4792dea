using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

public sealed class SlotLifeTests
{
    private static readonly Instant Now = Instant.Zero + Duration.FromMinutes(1);
    private static readonly CoreWait NoWait = new(Duration.Zero, 0);

    [Fact]
    public void A_slot_is_placed_reserved_started_and_ended()
    {
        var bench = new GateBench();
        var job = bench.Job(bench.Submit(Specs.Job()));
        var life = new SlotLife(Store(SlotStage.Unassigned, epoch: 0));
        Assert.Equal(SlotAction.Place, life.ChooseAction(job, Now));

        life.OnStored(Store(SlotStage.Assigned), Now);
        Assert.Equal(SlotAction.Reserve, life.ChooseAction(job, Now));
        life.OnReserved(new CoreWait(Duration.FromSeconds(9), 1), Now);
        Assert.Equal(SlotAction.Wait, life.ChooseAction(job, Now));
        life.OnReserved(NoWait, Now);
        Assert.Equal(SlotAction.ProposeStart, life.ChooseAction(job, Now));
        Assert.Equal(SlotAction.Reserve, life.ChooseAction(job, Now + SlotContact.SilentAfter));

        life.OnProposed(new SlotProposal(SlotEntry.Start));
        Assert.Equal(SlotAction.None, life.ChooseAction(job, Now));
        life.OnCommitted();
        life.OnStored(Store(SlotStage.Starting), Now);
        Assert.Equal(SlotAction.Start, life.ChooseAction(job, Now));
        Assert.True(life.OnStarted(Now));
        Assert.Equal(SlotAction.Cancel, life.ChooseAction(job with { State = JobState.Cancelling }, Now));

        life.OnStored(Store(SlotStage.Reported), Now);
        Assert.Equal(SlotAction.None, life.ChooseAction(job with { State = JobState.Cancelling }, Now));
    }

    [Theory]
    [InlineData(SlotStage.Starting, SlotEntry.Move)]
    [InlineData(SlotStage.Assigned, SlotEntry.Start)]
    [InlineData(SlotStage.Assigned, SlotEntry.Assign)]
    [InlineData(SlotStage.Assigned, SlotEntry.Lose)]
    [InlineData(SlotStage.Lost, SlotEntry.Release)]
    [InlineData(SlotStage.Reported, SlotEntry.Report)]
    public void An_entry_that_does_not_fit_the_state_is_a_bug(SlotStage stage, SlotEntry entry) =>
        Assert.Throws<InvariantViolationException>(() => new SlotLife(Store(stage)).OnProposed(new(entry)));

    [Fact]
    public void A_started_slot_cannot_wait_for_cores_again() => Assert.Throws<InvariantViolationException>(
        () => new SlotLife(Store(SlotStage.Starting)).OnReserved(NoWait, Now));

    [Fact]
    public void A_part_that_is_given_up_cannot_be_confirmed()
    {
        var life = new SlotLife(Store(SlotStage.Starting));
        life.OnProposed(new SlotProposal(SlotEntry.Lose));

        Assert.Throws<InvariantViolationException>(() => life.OnConfirmed(Now));
    }

    [Fact]
    public void The_next_datacenter_is_not_blamed_for_the_silence_of_the_last()
    {
        var life = new SlotLife(Store(SlotStage.Assigned));
        life.OnSent(SlotCommand.Reserve, GateBench.East);
        Assert.Equal(1, life.CountUnanswered(SlotCommand.Reserve));

        life.OnStored(Store(SlotStage.Assigned, epoch: 2), Now);

        Assert.Equal(0, life.CountUnanswered(SlotCommand.Reserve));
        Assert.Equal(Now, life.MovedAt);
    }

    private static LedgerSlot Store(SlotStage stage, int epoch = 1) =>
        LedgerSlot.Fresh(0, default) with { Stage = stage, Epoch = epoch };
}
