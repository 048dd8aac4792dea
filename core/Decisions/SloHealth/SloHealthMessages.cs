using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.SloHealth;

// ---- The latencies of a datacenter, at its leading manager: RequestLatencies. Its verdict is BucketVerdict.

public abstract record LatencyInput
{
    private LatencyInput() { }

    /// <summary>A worker has reported latencies of a job with an <c>slo</c>.</summary>
    /// <param name="Request">See <see cref="RequestName"/>.</param>
    /// <param name="Wanted">The targets that the job names.</param>
    /// <param name="Revision">Of the worker's report.</param>
    public sealed record Measured(
        AttemptKey Attempt, string Request, LatencySlo Wanted, long Revision,
        LatencyBucket Bucket) : LatencyInput;

    /// <summary>The manager is about to send the gates a heartbeat.</summary>
    public sealed record HeartbeatDue : LatencyInput;
}

public abstract record LatencyEffect
{
    private LatencyEffect() { }

    /// <summary>Puts the latencies into the heartbeat.</summary>
    public sealed record TellGates(DatacenterSlo Latencies) : LatencyEffect;

    /// <summary>Tells operators that too many attempts report, so that those of this one are lost.</summary>
    public sealed record TellDropped(AttemptKey Attempt) : LatencyEffect;
}

// ---- The health of all datacenters, at each gate: LatencyComparisons

public abstract record SloInput
{
    private SloInput() { }

    /// <summary>The heartbeat of a leading manager has arrived.</summary>
    public sealed record Reported(string Datacenter, DatacenterSlo Latencies) : SloInput;

    /// <summary>A job with these targets has left the datacenter out, so that they can be compared.</summary>
    /// <param name="HasSlo">Whether its latencies are measured.</param>
    public sealed record SentElsewhere(string Datacenter, IReadOnlyList<string> Targets, bool HasSlo)
        : SloInput;
}

/// <summary>The effect: tells operators that a target became slow for a datacenter, or has
/// recovered.</summary>
public readonly record struct TargetFinding(string Datacenter, string Target, bool IsSlow);

public enum SloVerdict : byte
{
    Accepted,

    /// <summary>Latencies are not judged, or the datacenter has reported none.</summary>
    Unknown,
}
