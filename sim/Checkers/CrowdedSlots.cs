using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The slots that a datacenter has refused because it has too many. Only worlds with a small limit
/// have any.</summary>
internal sealed class CrowdedSlots
{
    // A gate pauses after each refusal, and may ask other datacenters first.
    private static readonly Duration AskedAgainWithin = Duration.FromSeconds(40);
    private const int DoublingsMax = 4;

    private readonly SortedMap<(JobId Job, string Datacenter), Instant> _refusedAt = [];
    private readonly SortedMap<JobId, Instant> _pausesUntil = [];
    private readonly SortedKeys<SlotKey> _slots = [];

    public void OnRefused(TelemetryEvent.SlotRefused refused, World world)
    {
        if (world.Plan.Options.Manager.LiveSlotsMax >= ManagerConfig.Default.LiveSlotsMax) return;
        if (!refused.Reason.Contains("slots; at most", StringComparison.Ordinal)) return;

        var slot = refused.Slot;
        _slots.Add(slot);
        _refusedAt[(slot.Job, refused.Datacenter)] = world.Now;
        var pause = Duration.FromSeconds(1 << Math.Min(slot.Epoch - 1, DoublingsMax));
        _pausesUntil[slot.Job] = world.Now + pause;
    }

    public bool Contains(SlotKey slot) => _slots.Contains(slot);

    /// <summary>Whether the job's gate waits before it asks any datacenter again.</summary>
    public bool IsPausing(JobId job, Instant now) => now < _pausesUntil.GetValueOrDefault(job);

    /// <summary>Whether the datacenter's free cores are of no use to the job.</summary>
    public bool KeepsOut(JobId job, string datacenter, Instant now) => IsPausing(job, now)
        || (_refusedAt.TryGetValue((job, datacenter), out var at) && now - at < AskedAgainWithin);
}
