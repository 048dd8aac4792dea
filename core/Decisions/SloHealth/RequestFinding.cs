using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>How a request or a target does in a datacenter.</summary>
public enum TargetStanding : byte
{
    /// <summary>Too little is known.</summary>
    Unknown,

    /// <summary>As well as its jobs want.</summary>
    Met,

    /// <summary>Worse than its jobs want, but no other datacenter can be compared.</summary>
    Uncompared,

    /// <summary>Worse than its jobs want, but no worse than in other datacenters.</summary>
    Alike,

    /// <summary>Slower, or failing more often, than its jobs want and than in another datacenter.</summary>
    Slow,
}

/// <summary>The last measurement of a request in a datacenter, and what follows from it.</summary>
/// <param name="Latency">Its ages count from <paramref name="HeardAt"/>.</param>
/// <param name="WantedAt">When a job last had the strictest target.</param>
[Fingerprinted]
internal sealed partial record RequestFinding(RequestLatency Latency, Instant HeardAt, Instant WantedAt)
{
    /// <summary>Whether the request misses its targets, whatever other datacenters see.</summary>
    public required bool IsMissed { get; init; }

    /// <summary>Since when it misses them, as far as reports can tell.</summary>
    public required Instant MissedSince { get; init; }

    /// <summary>The last comparison with other datacenters; null if there was none.</summary>
    public Compared? Last { get; init; }

    public string Target { get; } = RequestName.TargetOf(Latency.Request);

    public Instant From => HeardAt - Latency.From;

    public Instant Until => HeardAt - Latency.Until;

    public Instant Middle => From + ((Until - From) / 2);

    public TargetStanding GetStanding(Instant now) =>
        now - Until >= LatencyComparisons.HoldsFor ? TargetStanding.Unknown
        : !IsMissed ? TargetStanding.Met
        : Last is null || now - Last.At >= LatencyComparisons.HoldsFor ? TargetStanding.Uncompared
        : Last.Better is not null ? TargetStanding.Slow
        : TargetStanding.Alike;

    /// <summary>Its measurement, with the ages that it has now.</summary>
    public RequestLatency GetLatency(Instant now) => Latency with { From = now - From, Until = now - Until };
}

/// <param name="Own">The measurement that was compared.</param>
/// <param name="At">When that measurement ended.</param>
/// <param name="Better">The best of the other datacenters; null if it was not clearly better.</param>
[Fingerprinted]
internal sealed partial record Compared(RequestLatency Own, Instant At, RequestLatency? Better);

/// <summary>A finding as one gate tells it to another.</summary>
/// <param name="Latency">With its ages at the time of sending.</param>
[Encoded]
public sealed partial record SharedFinding(
    [Field(1, Max = CapacitySpillover.CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(2)] RequestLatency Latency)
{
    /// <summary>The age of its last comparison; null without one.</summary>
    [Field(3, Max = AgeNanosecondsMax)]
    public Duration? ComparedAge { get; init; }

    /// <summary>The best that other datacenters measured then, if it was clearly better.</summary>
    [Field(4)]
    public RequestLatency? Better { get; init; }

    private const long AgeNanosecondsMax = 3_600_000_000_000;
}
