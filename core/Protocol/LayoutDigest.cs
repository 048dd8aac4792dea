using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>How a data directory came to its layout.</summary>
public enum LayoutOrigin : byte
{
    /// <summary>The node lost its data or its record of the layout.</summary>
    Unknown,

    /// <summary>It was made for a new node.</summary>
    New,

    /// <summary>It has data of a release that recorded no layout, so its topology may have changed.</summary>
    Inherited,
}

/// <summary>What a gate or manager tells another one about where data lives. Lists of members are hashed,
/// because a hello is short.</summary>
/// <param name="Managers">Those of the datacenter of either end; none between two gates.</param>
[Encoded]
public sealed partial record LayoutDigest(
    [Field(1)] ulong Gates,
    [Field(2, Min = 1)] int LedgerGroups,
    [Field(3, Min = 1)] int ReplicasPerGroup,
    [Field(4)] ulong Managers,
    [Field(5)] LayoutOrigin Origin)
{
    /// <summary>Hashes members in their order. Other releases compare it, so it must never change.</summary>
    public static ulong HashOf(IEnumerable<NodeId> members) => Rng.HashText(string.Join(',', members));
}
