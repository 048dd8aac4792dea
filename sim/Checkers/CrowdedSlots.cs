using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The slots that a datacenter has refused because it has too many. Only worlds with a small limit
/// have any.</summary>
internal sealed class CrowdedSlots
{
    // A gate asks the datacenters that have refused in turn, with a pause before each.
    private static readonly Duration TurnMax = Duration.FromSeconds(20);

    private readonly SortedMap<(JobId Job, string Datacenter), Instant> _askedAgainBy = [];
    private readonly SortedKeys<SlotKey> _slots = [];

    public void OnRefused(TelemetryEvent.SlotRefused refused, World world)
    {
        if (world.Plan.Options.Manager.LiveSlotsMax >= ManagerConfig.Default.LiveSlotsMax) return;
        if (!refused.Reason.Contains("slots; at most", StringComparison.Ordinal)) return;

        _slots.Add(refused.Slot);
        _askedAgainBy[(refused.Slot.Job, refused.Datacenter)] =
            world.Now + (TurnMax * world.Topology.Datacenters.Count);
    }

    public bool Contains(SlotKey slot) => _slots.Contains(slot);

    /// <summary>Whether the datacenter's free cores are of no use to the job.</summary>
    public bool KeepsOut(JobId job, string datacenter, Instant now) =>
        now < _askedAgainBy.GetValueOrDefault((job, datacenter));
}
