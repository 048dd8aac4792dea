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
    private int _retries = 3;

    [Theory]
    [InlineData(PartLack.None, false, 3, BudgetVerdict.Accepted)]
    [InlineData(PartLack.None, false, 1, BudgetVerdict.Accepted)]
    [InlineData(PartLack.Retry, true, 2, BudgetVerdict.Accepted)]
    [InlineData(PartLack.Retry, false, 1, BudgetVerdict.Moving)]
    [InlineData(PartLack.Cores, false, 3, BudgetVerdict.Accepted)]
    [InlineData(PartLack.Cores, true, 3, BudgetVerdict.Moving)]
    [InlineData(PartLack.Everything, false, 3, BudgetVerdict.Moving)]
    public void Lost_load_gets_a_retry_unless_its_part_must_move(
        PartLack lack, bool hasRoomElsewhere, int retries, BudgetVerdict expected)
    {
        _retries = retries;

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
    [InlineData(false, BudgetVerdict.Accepted)]
    [InlineData(true, BudgetVerdict.Moving)]
    public void A_part_that_still_makes_load_stops_only_for_a_place_with_room(
        bool hasRoom, BudgetVerdict expected) =>
        Assert.Equal(
            expected, When(new BudgetInput.Lacking(Manager, Next.Slot, new(PartLack.Cores, hasRoom))));

    public CountedRetries RetriesOf(JobId job) => new(_retries, _retries, [], []);

    private BudgetVerdict When(BudgetInput input) =>
        new RetryBudgetGate(this).Step(input, Instant.Zero, _effects);
}
