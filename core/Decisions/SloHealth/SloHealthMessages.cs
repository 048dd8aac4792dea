using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

// ---- The latencies of a datacenter, at its leading manager: RequestLatencies

public abstract record LatencyInput
{
    private LatencyInput() { }

    /// <summary>What is new in a worker's report about one request of a job with an <c>slo</c>.</summary>
    /// <param name="Request">See <see cref="RequestName"/>.</param>
    /// <param name="Wanted">The targets that the job names.</param>
    /// <param name="Length">Of the load since the report before.</param>
    public sealed record Measured(
        string Request, LatencySlo Wanted, LatencyDigest Succeeded, long Failed, Duration Length)
        : LatencyInput
    {
        /// <inheritdoc cref="RequestLatency.Script"/>
        public string? Script { get; init; }
    }

    /// <summary>The manager is about to send the gates a heartbeat.</summary>
    public sealed record HeartbeatDue : LatencyInput;
}

/// <summary>Puts the latencies into the heartbeat.</summary>
public sealed record LatencyEffect(DatacenterSlo Latencies);

public enum LatencyVerdict : byte
{
    Accepted,

    /// <summary>Too many other requests are kept.</summary>
    Full,
}

// ---- The health of all datacenters, at each gate: LatencyComparisons

public abstract record SloInput
{
    private SloInput() { }

    /// <summary>The heartbeat of a leading manager has arrived.</summary>
    public sealed record Reported(string Datacenter, DatacenterSlo Latencies) : SloInput;

    /// <summary>Another gate has told what it has found.</summary>
    public sealed record FindingsHeard(IReadOnlyList<SharedFinding> Findings) : SloInput;
}

/// <summary>The effect: tells operators that a target became slow for a datacenter, or has
/// recovered.</summary>
public readonly record struct TargetFinding(string Datacenter, string Target, bool IsSlow);

public enum SloVerdict : byte
{
    Accepted,

    /// <summary>Latencies are not judged.</summary>
    Unknown,
}
