using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The progress that a client sees of a running workflow never falls, unless a gate or manager
/// restarts or a leader changes, because progress is only in memory. Wrong numbers of workers are not
/// checked.</summary>
public sealed class ProgressRises() : Checker("progress-rises", CheckerViews.Effects | CheckerViews.Received)
{
    // After this time, every running workflow has reported again.
    private static readonly Duration Settling = Duration.FromSeconds(5);

    private readonly SortedMap<(JobId Job, int Slot, int Workflow), Seen> _seen = [];
    private readonly SortedMap<SlotKey, long?> _views = [];
    private Instant _lastRestart = Instant.Zero;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.Place.HasDisk) _lastRestart = World.Now;
    }

    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        if (host.Place.HasDisk) _lastRestart = World.Now;
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.GroupLed }) _lastRestart = World.Now;
    }

    // A gate that was cut off hears of a new primary only later.
    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is not Message.SlotProgressed told || _views.TryAdd(told.Slot, told.View)) return;
        if (told.View > _views[told.Slot]) (_views[told.Slot], _lastRestart) = (told.View, World.Now);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { IsTerminal: false } job }) return;
        foreach (var slot in job.Slots)
        {
            if (slot.Outcome is not null) continue;
            foreach (var progress in slot.Workflows)
            {
                // The numbers of a given-up attempt no longer count.
                if (progress.Phase == WorkflowPhase.Running) Saw(job.Id, slot, progress, askedAt);
                else _seen.Remove((job.Id, slot.Slot, progress.Workflow));
            }
        }
    }

    private void Saw(JobId job, SlotStatus slot, WorkflowProgress progress, Instant askedAt)
    {
        var key = (job, slot.Slot, progress.Workflow);
        var saw = new Seen(slot.Datacenter, progress.Attempt, progress.Stats.Requests, World.Now);
        if (_seen.TryGetValue(key, out var last) && last.At <= askedAt && last.At > _lastRestart + Settling)
        {
            // Another attempt starts at zero.
            var isSame = last.Datacenter == saw.Datacenter && last.Attempt == saw.Attempt;
            Require(!isSame || saw.Requests >= last.Requests,
                $"w{progress.Workflow} of {job}/{slot.Slot} shows {saw.Requests} requests; "
                + $"it showed {last.Requests} at {last.At}");
        }

        _seen[key] = saw;
    }

    private readonly record struct Seen(string Datacenter, int Attempt, long Requests, Instant At);
}
