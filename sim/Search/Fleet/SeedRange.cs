namespace Hyperscale.Det.Sim.Search.Fleet;

/// <summary>The seeds from <paramref name="First"/> to <paramref name="Last"/>, both included.</summary>
public sealed record SeedRange(ulong First, ulong Last)
{
    /// <summary>Null if there are no seeds, or if they go past the largest one.</summary>
    public static SeedRange? Of(ulong from, long count) =>
        count > 0 && (ulong)count - 1 <= ulong.MaxValue - from ? new(from, from + ((ulong)count - 1)) : null;

    public Int128 Size() => (Int128)Last - First + 1;

    /// <summary>One of several parts of almost equal size, counted from 0.</summary>
    public SeedRange Shard(int shard, int shards) => new(
        (ulong)(First + (Size() * shard / shards)), (ulong)(First + (Size() * (shard + 1) / shards) - 1));

    public override string ToString() => $"{First} to {Last}";
}
