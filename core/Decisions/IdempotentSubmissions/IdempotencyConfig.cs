using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Settings of idempotency keys, each with its environment variable.</summary>
/// <param name="PendingTtl">How long a submission may wait for its first datacenter before it is
/// withdrawn.</param>
/// <param name="CommittedTtl">How long an answer is kept after the end of its job.</param>
/// <param name="RejectedTtl">How long a final refusal is kept.</param>
/// <param name="MaxEntries">How many answers of ended jobs and how many expired keys a node keeps; its ledger
/// groups share them evenly.</param>
/// <param name="CleanupInterval">How often expired keys are removed.</param>
/// <param name="WaitForPending">Whether a repeat waits for the first submission's answer. If not, it is told
/// at once that there is no answer yet.</param>
/// <param name="PendingWaitTimeout">How long a submission waits for its answer.</param>
public sealed record IdempotencyConfig(
    Duration PendingTtl,
    Duration CommittedTtl,
    Duration RejectedTtl,
    int MaxEntries,
    Duration CleanupInterval,
    bool WaitForPending,
    Duration PendingWaitTimeout)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "IDEMPOTENCY_";

    public const int MaxEntriesMax = 10_000_000;

    public static readonly IdempotencyConfig Default = new(
        PendingTtl: Duration.FromSeconds(60),
        CommittedTtl: Duration.FromSeconds(300),
        RejectedTtl: Duration.FromSeconds(60),
        MaxEntries: 100_000,
        CleanupInterval: Duration.FromSeconds(10),
        WaitForPending: true,
        PendingWaitTimeout: Duration.FromSeconds(30));

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Hour = Duration.FromMinutes(60);
    private static readonly Duration Month = Duration.FromMinutes(30 * 24 * 60);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static IdempotencyConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults)
    {
        var reader = new SettingsReader(Prefix, given, faults);
        var config = new IdempotencyConfig(
            reader.Time("IDEMPOTENCY_PENDING_TTL_SECONDS", Default.PendingTtl, Second, Hour),
            reader.Time("IDEMPOTENCY_COMMITTED_TTL_SECONDS", Default.CommittedTtl, Second, Month),
            reader.Time("IDEMPOTENCY_REJECTED_TTL_SECONDS", Default.RejectedTtl, Second, Month),
            reader.Whole("IDEMPOTENCY_MAX_ENTRIES", Default.MaxEntries, 1, MaxEntriesMax),
            reader.Time("IDEMPOTENCY_CLEANUP_INTERVAL_SECONDS", Default.CleanupInterval, Second, Hour),
            reader.Flag("IDEMPOTENCY_WAIT_FOR_PENDING", Default.WaitForPending),
            reader.Time(
                "IDEMPOTENCY_PENDING_WAIT_TIMEOUT", Default.PendingWaitTimeout, Second, Hour));
        reader.Done();
        return config;
    }

    /// <summary>What a node with this many ledger groups keeps in each of them.</summary>
    public KeyRetention RetentionOf(int groups) => new(
        CommittedTtl, RejectedTtl, Math.Max(1, MaxEntries / Math.Max(1, groups)));
}

/// <summary>How long and how many keys a ledger keeps after the end of their jobs. Entries contain it, so
/// that a replay depends only on the log.</summary>
/// <param name="EntriesMax">The limit for answers, for expired keys, and for clients' highest expired
/// sequences.</param>
[Encoded]
public readonly partial record struct KeyRetention(
    [Field(1, Min = 1)] Duration CommittedTtl,
    [Field(2, Min = 1)] Duration RejectedTtl,
    [Field(3, Min = 1)] int EntriesMax)
{
    /// <summary>Whether there are so many keys of ended jobs that their expiry cannot wait for the next
    /// interval.</summary>
    public bool IsExceededBy(int ended) => ended > EntriesMax + (EntriesMax / 8);

    /// <summary>Whether a time to live has passed between two stamps.</summary>
    internal static bool IsOver(Duration ttl, WallTime since, WallTime stamp) =>
        stamp.UnixMilliseconds - since.UnixMilliseconds >= ttl.Milliseconds;
}
