using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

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
public sealed record LayoutDigest(
    ulong Gates, int LedgerGroups, int ReplicasPerGroup, ulong Managers, LayoutOrigin Origin)
{
    /// <summary>Hashes members in their order. Other releases compare it, so it must never change.</summary>
    public static ulong HashOf(IEnumerable<NodeId> members) => Rng.HashText(string.Join(',', members));

    internal static void Write(FieldWriter writer, LayoutDigest digest)
    {
        writer.Bits(1, digest.Gates);
        writer.Number(2, digest.LedgerGroups);
        writer.Number(3, digest.ReplicasPerGroup);
        writer.Bits(4, digest.Managers);
        writer.Number(5, (long)digest.Origin);
    }

    internal static LayoutDigest Read(ref FieldReader reader)
    {
        var digest = new LayoutDigest(0, 0, 0, 0, LayoutOrigin.Unknown);
        while (reader.Next(out var field))
        {
            digest = field switch
            {
                1 => digest with { Gates = reader.Bits("gates") },
                2 => digest with { LedgerGroups = reader.Integer("ledgerGroups", 1) },
                3 => digest with { ReplicasPerGroup = reader.Integer("replicasPerGroup", 1) },
                4 => digest with { Managers = reader.Bits("managers") },
                5 => digest with { Origin = reader.Choice("origin", LayoutOrigin.Inherited) },
                _ => digest,
            };
        }

        for (var field = 1; field <= 5; field++) reader.Require(field, $"field {field} of the layout");
        return digest;
    }
}
