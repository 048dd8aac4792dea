using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>If the gates limit it, no load goes on for longer after a gate last confirmed its slot, whichever
/// manager leads.</summary>
public sealed class StopsWithoutGate() : Checker("stops-without-gate", CheckerViews.Received)
{
    // What gates add when they tell users until when load may run.
    private static readonly Duration Slack = Duration.FromSeconds(3);

    private readonly SortedMap<SlotKey, Instant> _confirmedAt = [];

    private Duration? Limit => World.Plan.Options.Gate.Capacity.JobStopWithoutGate;

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.StartSlot or Message.SlotWanted && Limit is not null)
            _confirmedAt[((ISlotCommand)message).Slot] = World.Now;
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (!_confirmedAt.TryGetValue(process.Attempt.Slot, out var at)) return;
        Require(World.Now - at <= Limit + Slack,
            $"{process.Attempt} ends now; a gate last confirmed it at {at}, and {Limit} are allowed");
    }
}
