using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>What a datacenter holds no more of.</summary>
public sealed class ManagerSlotBoundTests
{
    [Fact]
    public void More_slots_than_the_datacenter_may_hold_are_refused()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { LiveSlotsMax = 2 });
        bench.Join(Worker1);
        bench.IsDiskFast = false;
        for (var job = 1; job <= 3; job++) bench.Reserve(Job(), job);
        bench.Persist();

        Assert.Equal(
            new Message.SlotRefused(Slot(3), "east has 2 slots; at most 2 are allowed"),
            Assert.Single(bench.SentTo<Message.SlotRefused>(Gate)));
    }

    [Fact]
    public void Slots_that_take_more_than_a_datacenter_may_hold_are_refused()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { LedgerBytesMax = 1 });
        bench.Join(Worker1);
        bench.Reserve(Job(), 1);
        var bytes = bench.Node.Ledger.Bytes;
        bench.Reserve(Job(), 2);

        Assert.Equal(
            new Message.SlotRefused(Slot(2), $"the ledger of east has {bytes} bytes; at most 1 are allowed"),
            bench.SentTo(Gate)[^1]);
    }

    [Fact]
    public void A_log_that_no_snapshot_shortens_takes_no_more_slots()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { LogBytesMax = 1 });
        bench.Join(Worker1);
        bench.Reserve(Job());

        Assert.Equal(
            new Message.SlotRefused(
                Slot(), "the log is full, and no snapshot could shorten it"),
            bench.SentTo(Gate)[^1]);
    }

    [Fact]
    public void A_slot_that_a_new_leader_reserves_again_counts_once_against_the_limit()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { LiveSlotsMax = 2 });
        bench.Join(Worker1);
        bench.Receive(Gate, new Message.ReserveSlot(Slot(), 1, Job()));
        bench.IsDiskFast = false;

        bench.Receive(OtherGate, new Message.ReserveSlot(Slot(), 2, Job()));
        bench.Receive(OtherGate, new Message.ReserveSlot(Slot(2), 2, Job()));
        bench.Receive(OtherGate, new Message.ReserveSlot(Slot(3), 2, Job()));
        bench.SetDisk(isFast: true);

        Assert.Equal(Slot(3), Assert.Single(bench.SentTo<Message.SlotRefused>(OtherGate)).Slot);
    }
}
