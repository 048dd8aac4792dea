using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A datacenter that is cut off starts nothing of a job after the job's end or its acknowledged
/// cancellation, except within the time for which attempts may start without a gate's confirmation. After the
/// datacenter gets the final cancellation, it starts nothing at all.</summary>
public sealed class NoStartAfterEnd() : Checker(
    "no-start-after-end", CheckerViews.Steps | CheckerViews.Effects)
{
    // Allows for clocks whose rates differ by a tenth, and for the length of a step.
    private static readonly Duration Bound =
        SlotContact.Term + (SlotContact.Term / 10) + Duration.FromSeconds(1);

    private readonly SortedMap<JobId, Instant> _overAt = [];

    private readonly SortedMap<JobId, Instant> _cancelledAt = [];

    // When a manager last accepted a start. The command was sent a while before.
    private readonly SortedMap<SlotKey, Instant> _askedAt = [];

    // The newest fence that each worker took. It refuses the starts of earlier primaries.
    private readonly SortedMap<NodeId, long> _fences = [];

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is ClientResponse.CancelAccepted { Job.Id: var job }) _overAt.TryAdd(job, World.Now);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }) return;
        _overAt.TryAdd(ended.Job, World.Now);
        if (ended.State == JobState.Cancelled) _cancelledAt.TryAdd(ended.Job, World.Now);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Started) _fences.Remove(host.Id);
        if (input is NodeInput.Received { Message: var message } && verdict == NodeVerdict.Accepted
            && ((message as Message.StopAttempt)?.Fence ?? (message as Message.HeartbeatAnswered)?.Fence)
            is { } fence)
            _fences[host.Id] = fence;
        if (host.Place.Role != NodeRole.Manager) return;
        if (input is NodeInput.Received { Message: Message.StartSlot { Slot: var slot } }
            && verdict == NodeVerdict.Accepted)
            _askedAt[slot] = World.Now;
        foreach (var effect in effects)
            if (effect is NodeEffect.Send { Message: Message.StartAttempt start } sent
                && start.Fence >= _fences.GetValueOrDefault(sent.To))
                Judge(host, start.Attempt);
    }

    private void Judge(SimHost host, AttemptKey attempt)
    {
        if (!_overAt.TryGetValue(attempt.Slot.Job, out var over)) return;
        var askedAt = _askedAt.GetValueOrDefault(attempt.Slot);
        var latest = Instant.Later(over, askedAt) + Bound;
        // A start from before the cancellation has used up its time by now.
        if (askedAt <= over && _cancelledAt.TryGetValue(attempt.Slot.Job, out var cancelled))
            latest = Instant.Sooner(latest, cancelled);
        Require(World.Now <= latest, $"{host.Id} starts {attempt}, whose job was over at {over}");
    }
}
