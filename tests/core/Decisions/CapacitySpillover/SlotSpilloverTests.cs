using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;

public sealed class SlotSpilloverTests
{
    [Theory]
    [InlineData(0, new int[0])]
    [InlineData(1, new[] { 1 })]
    public void A_slot_moves_only_if_the_job_can_do_without_those_that_wait_longer(int spare, int[] moved) =>
        Assert.Equal(moved, ListMoved(new TwoSlots { Spare = spare, IsEnabled = true }));

    [Theory]
    [InlineData("stuck", new[] { 0 })]
    [InlineData("another", new int[0])]
    public void Without_spillover_a_slot_only_leaves_drained_workers(string drained, int[] moved) =>
        Assert.Equal(moved, ListMoved(new TwoSlots { Spare = 1, Drained = [drained] }));

    [Fact]
    public void A_job_without_a_choice_is_not_looked_at()
    {
        var spillover = new SlotSpillover(new TwoSlots { Spare = 1, IsEnabled = true, IsBound = true });

        spillover.Step(new SpillInput.Queued(default, default), Instant.Zero, new Outbox<SpillEffect>());

        Assert.Empty(spillover.Waiting);
        Assert.Equal(Instant.Never, spillover.NextDeadline);
    }

    private static IEnumerable<int> ListMoved(TwoSlots gate)
    {
        var outbox = new Outbox<SpillEffect>();
        new SlotSpillover(gate).Step(new SpillInput.Queued(default, default), Instant.Zero, outbox);
        return outbox.Effects.OfType<SpillEffect.Move>().Select(move => move.Slot);
    }

    /// <summary>The first slot waits longer, but only the second one may leave.</summary>
    private sealed class TwoSlots : ISpilloverView
    {
        public int Spare { get; init; }

        public bool IsEnabled { get; init; }

        public bool IsBound { get; init; }

        public IEnumerable<string> Drained { get; init; } = [];

        public bool LeadsAll => true;

        public bool HasIdleCores(Instant now) => true;

        public bool HasChoice(JobId job) => !IsBound;

        public List<IDraftRoom> DraftRooms(Instant now) => [new IdleRoom()];

        public IEnumerable<QueuedSlot> QueuedOf(JobId job, Instant now) =>
        [
            new(job, 0, "stuck", default, Instant.Never, null, Spare),
            new(job, 1, "busy", default, now, null, Spare),
        ];

        public IEnumerable<string> ListEligible(QueuedSlot slot, Instant now) => [slot.Datacenter, "idle"];

        public string? FindRefuge(QueuedSlot slot, Instant now) => null;

        public bool MayLeave(QueuedSlot slot, IDraftRoom to, Duration wait) => slot.Slot == 1;
    }

    private sealed class IdleRoom : IDraftRoom
    {
        public string Name => "idle";

        public Instant At => Instant.Zero;

        public bool IsUsedUp => false;

        public bool Fits(JobId job, Instant now) => true;

        public IReadOnlyList<CoreBid> Take(JobId job, Instant now) => [];

        public void Take(CoreBid bid, Instant now) => Assert.Fail("no other gate bids");
    }
}
