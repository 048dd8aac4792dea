using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>If the job or the gates limit it, no load goes on for longer after a gate last confirmed its
/// slot, whichever manager leads. In a healthy cluster, the limit stops no load.</summary>
public sealed class StopsWithoutGate()
    : Checker("stops-without-gate", CheckerViews.Received | CheckerViews.Sent)
{
    // What gates add when they tell users until when load may run.
    private static readonly Duration Slack = Duration.FromSeconds(3);

    private readonly SortedMap<SlotKey, Instant> _confirmedAt = [];

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.StartSlot or Message.SlotWanted { Boot.Value: not 0 })
            _confirmedAt[((ISlotCommand)message).Slot] = World.Now;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.AttemptFinished finished) return;
        var job = finished.Attempt.Slot.Job;
        var mayStop = !World.Clients.Accepted.ContainsKey(job) || FindLimit(job) is not null;
        if (mayStop && Excuses(job, IsHit(Harm.Outages, FirstAsked(job), Scope.WayTo(host)))) return;
        Require(finished.Outcome.Reason != CauseTexts.DescribeNoGate(host.Place.Datacenter),
            $"{finished.Attempt} is stopped for lack of a gate, and all gates are well");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        var slot = process.Attempt.Slot;
        if (FindLimit(slot.Job) is not { } limit) return;
        if (!_confirmedAt.TryGetValue(slot, out var at)) return;
        // A worker that stands still stops no command.
        Require(World.Now - at <= limit + Slack || World.Now <= process.Host.HamperedUntil + Slack,
            $"{process.Attempt} ends now; a gate last confirmed it at {at}, and {limit} are allowed");
    }

    private Duration? FindLimit(JobId job) => new[]
    {
        World.Clients.Accepted.GetValueOrDefault(job)?.Spec.StopWithoutGate,
        World.Plan.Options.Gate.Capacity.JobStopWithoutGate,
    }.Min();
}
