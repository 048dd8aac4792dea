using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A manager's report on its own workers.</summary>
/// <param name="View">View of the datacenter's ledger. The workers belong to the primary of the highest view,
/// so reports of lower views do not count.</param>
/// <param name="Incarnation">Rises with every start of the manager.</param>
/// <param name="Version">Rises with every report after a start.</param>
/// <param name="Details">Null if the manager does not send it.</param>
public sealed record ManagerCapacity(
    NodeId Manager,
    DatacenterName Datacenter,
    long View,
    long Incarnation,
    long Version,
    int TotalCores,
    int FreeCores,
    HeartbeatCapacity? Details)
{
    /// <summary>Cores that new work can use at once.</summary>
    public int AvailableCores =>
        Details is null ? FreeCores : Math.Min(FreeCores, Details.Freeing.FreeNow);

    /// <summary>Whether this report is newer than another one of the same manager.</summary>
    /// <remarks>A manager that has lost its disk counts its starts anew, but leads only a higher view.
    /// </remarks>
    public bool IsNewerThan(ManagerCapacity other) => View > other.View
        || (Incarnation != other.Incarnation ? Incarnation > other.Incarnation : Version > other.Version);
}

public enum CapacityVerdict : byte
{
    Accepted,

    /// <summary>Not newer than the last report of the manager.</summary>
    Stale,

    /// <summary>Another manager leads the datacenter in a higher view.</summary>
    Superseded,
}
