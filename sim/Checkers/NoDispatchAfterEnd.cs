using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>After a cancellation is acknowledged, no gate dispatches the job. After a manager reported the
/// end of a slot, it starts nothing in it.</summary>
/// <remarks>A replaced leader may not know of the end. Its commands have a lower fence.</remarks>
public sealed class NoDispatchAfterEnd()
    : Checker("no-dispatch-after-end", CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly SortedMap<JobId, Ended> _cancelled = [];
    private readonly SortedMap<SlotKey, Ended> _finished = [];

    // From events, because a node of the previous release cannot be asked. A leader's fence is its view.
    private readonly SortedMap<int, long> _gateFences = [];
    private readonly SortedMap<NodeId, long> _managerFences = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.GroupLed { IsLed: true } led }) return;
        if (host.Place.Role == NodeRole.Manager) _managerFences[host.Id] = led.View;
        else _gateFences[led.Group] = Math.Max(led.View, _gateFences.GetValueOrDefault(led.Group));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.CancelAccepted { Job.Id: var job }) return;
        _cancelled.TryAdd(job, new Ended(World.Now, _gateFences.GetValueOrDefault(job.Group)));
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        switch (message)
        {
            case Message.ReserveSlot reserve:
                NotCancelled(host, reserve.Slot, reserve.Fence, "reserves");
                break;
            case Message.StartSlot start:
                NotCancelled(host, start.Slot, start.Fence, "starts");
                break;
            case Message.SlotFinished finished:
                var reporter = _managerFences.GetValueOrDefault(host.Id);
                _finished.TryAdd(finished.Slot, new Ended(World.Now, reporter));
                break;
            case Message.StartAttempt start:
                var isOver = _finished.TryGetValue(start.Attempt.Slot, out var end);
                Require(!isOver || start.Fence < end.Fence,
                    $"{host.Id} starts {start.Attempt}, whose end it reported at {end.At}");
                break;
            default:
                break;
        }
    }

    private void NotCancelled(SimHost host, SlotKey slot, long fence, string verb) =>
        Require(!_cancelled.TryGetValue(slot.Job, out var end) || fence < end.Fence,
            $"{host.Id} {verb} {slot}, whose cancellation was acknowledged at {end.At}");

    /// <summary>When something ended, and the leader's fence.</summary>
    private readonly record struct Ended(Instant At, long Fence);
}
