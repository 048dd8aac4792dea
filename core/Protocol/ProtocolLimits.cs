using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Protocol;

/// <summary>Limits for messages, besides those of jobs.</summary>
public static class ProtocolLimits
{
    /// <summary>Gates that a request can pass.</summary>
    public const int HopsMax = 255;

    /// <summary>Jobs in one list.</summary>
    public const int JobsListMax = 1000;

    public const int GatesMax = 256;

    /// <summary>Ledger groups of a cluster.</summary>
    public const int GroupsMax = GroupMessage.GroupsMax;

    /// <summary>Attempts that a worker can know.</summary>
    public const int InventoryMax = 16_384;

    public const int WorkersMax = CoreBid.WorkersMax;

    /// <summary>Kinds of load tools.</summary>
    public const int ToolsMax = 32;

    /// <summary>Cores of a datacenter, or workflows that wait for them.</summary>
    public const int DatacenterCoresMax = CapacityLimits.CoresMax;

    /// <summary>The longest time in a message: ten years.</summary>
    public const long SecondsMax = 10L * 366 * 24 * 3600;

    /// <summary><see cref="SecondsMax"/> as it is sent. Writers clip to it, because a value from a peer's
    /// clock or estimate may be out of range.</summary>
    public const long NanosecondsMax = SecondsMax * 1_000_000_000;
}
