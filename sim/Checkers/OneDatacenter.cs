using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>At most one datacenter starts work for a slot. A datacenter begins with at most one slot of a
/// job, and only if the job allows it. A part that moves never runs in two slots at once.</summary>
public sealed class OneDatacenter() : Checker("one-datacenter", CheckerViews.None)
{
    private readonly SortedMap<(JobId Job, int Slot), (string Datacenter, SlotKey Key)> _placeOf = [];
    private readonly SortedMap<(JobId Job, string Datacenter), int> _slotIn = [];

    public override void OnProcessStarted(SimProcess process)
    {
        var key = process.Attempt.Slot;
        var datacenter = process.Host.Place.Datacenter;
        if (_placeOf.TryAdd((key.Job, key.Slot), (datacenter, key)))
        {
            IsAllowed(key.Job, datacenter);
            Require(process.Workflow.LoadPart is { HasMoved: true }
                || _slotIn.TryAdd((key.Job, datacenter), key.Slot),
                $"slot {key} starts in {datacenter}, where slot {_slotIn[(key.Job, datacenter)]} started");
        }

        var first = _placeOf[(key.Job, key.Slot)];
        Require(first.Datacenter == datacenter && first.Key == key,
            $"slot {key} starts in {datacenter}, and as {first.Key} it started in {first.Datacenter}");
        if (process.Workflow.LoadPart is not { } part) return;
        foreach (var other in World.Places.SelectMany(place => World.Processes.RunningOn(place.Index)))
            Require(other.Attempt.Slot == key || other.Attempt.Slot.Job != key.Job
                || other.Workflow.LoadPart?.Index != part.Index,
                $"{process.Attempt} starts, and {other.Attempt} still runs the same part");
    }

    private void IsAllowed(JobId job, string datacenter)
    {
        if (!World.Clients.Accepted.TryGetValue(job, out var accepted)) return;
        var only = accepted.Spec.Datacenters.Only;
        Require(only.Count == 0 || only.Contains(datacenter),
            $"{job} starts in {datacenter}; it may run in {string.Join(", ", only)} only");
    }
}
