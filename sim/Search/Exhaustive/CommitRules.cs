using System.Numerics;
using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>The rules for the committed entries of a group, given as the hash at each op from 1.</summary>
internal static class CommitRules
{
    /// <summary>V1: at each op, only one entry can be committed. Returns the broken rule, or null.</summary>
    public static string? Add(ref ulong[] committed, VsrEntry[] applied)
    {
        foreach (var entry in applied)
        {
            if (entry.Op > committed.Length) committed = [.. committed, entry.Hash];
            else if (committed[entry.Op - 1] != entry.Hash)
                return $"two entries are committed at op {entry.Op}";
        }

        return null;
    }

    /// <summary>V2: every quorum of disks would choose a log with all committed entries.</summary>
    public static string? Lost(ulong[] committed, ReadOnlySpan<DiskLog> disks)
    {
        var op = committed.Length;
        if (op == 0) return null;
        for (var set = 1; set < 1 << disks.Length; set++)
        {
            if (BitOperations.PopCount((uint)set) != (disks.Length / 2) + 1) continue;
            DiskLog? best = null;
            for (var i = 0; i < disks.Length; i++)
                if ((set & (1 << i)) != 0 && (best is null || disks[i].IsBetterThan(best))) best = disks[i];

            if (best!.Hashes.Length < op || best.Hashes[op - 1] != committed[^1])
                return $"a quorum of disks has lost the entry committed at op {op}";
        }

        return null;
    }
}

/// <summary>The log on a replica's disk.</summary>
/// <param name="Hashes">The hash at each op, from 1.</param>
internal sealed record DiskLog(long LastNormalView, ulong[] Hashes)
{
    public static DiskLog Of(VsrDurable durable) => new(
        durable.LastNormalView,
        [.. Enumerable.Range(1, (int)durable.Log.Op).Select(op => durable.Log.At(op).Hash)]);

    public bool IsBetterThan(DiskLog other) => LastNormalView != other.LastNormalView
        ? LastNormalView > other.LastNormalView
        : Hashes.Length > other.Hashes.Length;
}
