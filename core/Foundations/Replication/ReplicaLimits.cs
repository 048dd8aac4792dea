namespace Hyperscale.Det.Foundations.Replication;

/// <summary>The sizes at which replicas split, wait and forget. No rule depends on their values, so the
/// simulator makes them small.</summary>
/// <param name="BatchEntriesMax">Limit for the entries of a message.</param>
/// <param name="BatchBytesMax">Limit for the command bytes of a message, and for a piece of a state.</param>
/// <param name="WindowMax">Limit for unanswered messages with entries to one backup.</param>
/// <param name="InFlightMax">Limit for the uncommitted entries of a group.</param>
/// <param name="InFlightBytesMax">Limit for their bytes, except for a single larger command. A view change
/// sends all of them in one message.</param>
/// <param name="KeptEntries">How many applied entries a node keeps for slow replicas, in all groups.</param>
/// <param name="KeptBytes">Limit for their bytes.</param>
/// <param name="HintEvery">After so many commits, the commit number is stored.</param>
/// <param name="RecordBytesMax">Larger records are split into pieces of half this size.</param>
public sealed record ReplicaLimits(
    int BatchEntriesMax,
    int BatchBytesMax,
    int WindowMax,
    int InFlightMax,
    long InFlightBytesMax,
    int KeptEntries,
    long KeptBytes,
    int HintEvery,
    int RecordBytesMax)
{
    private const int KeptTimesForSlowMax = 16;

    public static readonly ReplicaLimits Default = new(
        BatchEntriesMax: 256,
        BatchBytesMax: 128 * 1024,
        WindowMax: 4,
        InFlightMax: 4096,
        InFlightBytesMax: 8 * 1024 * 1024,
        KeptEntries: 8192,
        KeptBytes: 16 * 1024 * 1024,
        HintEvery: 64,
        RecordBytesMax: RecordPiece.WholeBytesMax);

    /// <summary>Gives one of a node's groups its share of these limits.</summary>
    internal VsrConfig ShareOf(VsrConfig config, int groups) => config with
    {
        Limits = this,
        KeptEntries = Math.Clamp(KeptEntries / groups, 1, VsrConfig.KeptEntriesMax),
        KeptBytes = KeptBytes / groups,
        KeptTimesForSlow = Math.Min(groups, KeptTimesForSlowMax),
    };
}
