using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Settings of idempotency keys.</summary>
[Settings]
public sealed partial record IdempotencyConfig(
    [Setting("IDEMPOTENCY_PENDING_TTL_SECONDS",
        "a job that no datacenter takes within this time is withdrawn", Min = "1s", Max = "1h")]
    Duration PendingTtl,
    [Setting("IDEMPOTENCY_COMMITTED_TTL_SECONDS",
        "how long a key returns its job after the job's end", Min = "1s", Max = "30d")]
    Duration CommittedTtl,
    [Setting("IDEMPOTENCY_REJECTED_TTL_SECONDS",
        "how long a key returns its refusal", Min = "1s", Max = "30d")]
    Duration RejectedTtl,
    [Setting("IDEMPOTENCY_MAX_ENTRIES",
        "keys of ended jobs that a node keeps", Min = 1, Max = IdempotencyConfig.MaxEntriesMax)]
    int MaxEntries,
    [Setting("IDEMPOTENCY_CLEANUP_INTERVAL_SECONDS",
        "how often expired keys are removed", Min = "1s", Max = "1h")]
    Duration CleanupInterval,
    [Setting("IDEMPOTENCY_WAIT_FOR_PENDING", "whether a repeated submission waits for the first")]
    bool WaitForPending,
    [Setting("IDEMPOTENCY_PENDING_WAIT_TIMEOUT",
        "how long a submission waits for its response", Min = "1s", Max = "1h")]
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

    public static IdempotencyConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Default, Declared);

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
