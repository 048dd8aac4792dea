using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>The node that a data directory is for.</summary>
/// <param name="Replicas">How many nodes, this one included, keep each ledger of this node; of those that
/// fewest keep.</param>
/// <param name="Empty">What it means when the directory is empty.</param>
public sealed record DiskOwner(
    string ClusterId, NodeId Node, int Replicas, EmptyDisk Empty = EmptyDisk.Unknown)
{
    /// <summary>What the node file says about where data lives; null for a log that belongs to no
    /// cluster.</summary>
    public DataLayout? Layout { get; init; }

    /// <summary>One start on the directory.</summary>
    public DiskStart NewStart() => new(
        new WalIdentity(ClusterId, Node),
        RepairHost.DrawNonce(),
        new WallTime(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()),
        Replicas,
        Empty);
}
