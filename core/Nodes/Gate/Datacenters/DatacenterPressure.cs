using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>The resources of a datacenter's workers, as a gate sees them.</summary>
/// <remarks>Of two managers' views it takes the newer one. If each has news that the other lacks, it takes
/// the one with the higher pressure. A datacenter under high pressure ranks behind the others until its
/// pressure is well below the limit.</remarks>
[Fingerprinted]
internal sealed partial class DatacenterPressure
{
    // By manager, so that an outdated view of a dead manager can be ignored.
    private readonly SortedMap<NodeId, (ClusterResources Resources, Instant At)> _told = [];

    /// <summary>Whether the pressure rose above the limit and has not fallen well below it since.</summary>
    public bool IsPressed { get; private set; }

    /// <summary>Takes a manager's report.</summary>
    public void Observe(NodeId manager, ClusterResources told, Instant now)
    {
        _told[manager] = (told, now);
        IsPressed = Pressure.IsHigh(At(now)!.WorstPressure, IsPressed);
    }

    /// <summary>The newest report; null if there is none or it is too old.</summary>
    public ClusterResources? At(Instant now)
    {
        ClusterResources? known = null;
        foreach (var (resources, at) in _told.Values)
        {
            if (now - at > ManagerClusterResourceView.Staleness) continue;
            known = known is null ? resources : ClusterResources.Merge(known, resources);
        }

        return known;
    }
}
