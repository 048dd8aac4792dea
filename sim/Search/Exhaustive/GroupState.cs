using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>The state of a whole group.</summary>
/// <param name="Replicas">Numbers of the replicas' states.</param>
/// <param name="Letters">Messages that may still arrive.</param>
/// <param name="Committed">Hash of the committed entry at each op, from 1.</param>
/// <param name="Used">How much of the limits is used.</param>
internal sealed record GroupState(int[] Replicas, LetterSet Letters, ulong[] Committed, Used Used)
{
    /// <summary>Whether a later state can do everything that this one can.</summary>
    public bool IsCovered { get; set; }

    /// <summary>Whether it can do everything that another state with the same print can.</summary>
    public bool Covers(GroupState other) => Used.IsWithin(other.Used) && Letters.Covers(other.Letters);

    /// <summary>Equal for states that differ only in their letters, crashes and ticks.</summary>
    public ulong Print()
    {
        var print = default(Fingerprint);
        foreach (var replica in Replicas) print.Add((long)replica);
        print.Add((long)Used.Entries);
        foreach (var hash in Committed) print.Add(hash);
        return print.Value;
    }
}

internal readonly record struct Used(ushort Crashes, ushort Entries, ushort Ticks)
{
    /// <summary>Whether at most as many crashes and ticks are used as in the other state.</summary>
    public bool IsWithin(Used other) => Crashes <= other.Crashes && Ticks <= other.Ticks;
}
