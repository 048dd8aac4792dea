using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

// ---- The latencies of a datacenter, at its leading manager: RequestLatencies

public abstract record LatencyInput
{
    private LatencyInput() { }

    /// <summary>What is new in a worker's report about one request of a job.</summary>
    /// <param name="Request">See <see cref="RequestName"/>.</param>
    /// <param name="Wanted">The targets that the job names; null without an <c>slo</c>.</param>
    /// <param name="Length">Of the load since the report before.</param>
    public sealed record Measured(
        string Request, LatencySlo? Wanted, LatencyDigest Succeeded, long Failed, Duration Length)
        : LatencyInput
    {
        /// <inheritdoc cref="RequestLatency.Script"/>
        public string? Script { get; init; }

        /// <inheritdoc cref="RequestLatency.Work"/>
        public long Work { get; init; }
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

    /// <summary>A job has ended in a datacenter. This gate or another one has got its result.</summary>
    public sealed record Ended(SharedRun Run) : SloInput;

    /// <summary>Another gate has told what it has found.</summary>
    public sealed record FindingsHeard(IReadOnlyList<SharedFinding> Findings) : SloInput;
}

/// <summary>How the requests of a job did in one datacenter.</summary>
/// <param name="Requests">All of one work, with their ages at the time of sending.</param>
[Encoded]
public sealed partial record SharedRun(
    [Field(1)] JobId Job,
    [Field(2, Max = CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(3, Presence.Required, CountMax = SloLimits.RunRequestsMax)] IReadOnlyList<RequestLatency> Requests)
{
    /// <summary>Those that a run keeps: the worst, and then the busiest.</summary>
    public static IReadOnlyList<RequestLatency> Choose(
        IEnumerable<RequestLatency> requests, SloConfig config) =>
    [
        .. requests.OrderByDescending(one => (RequestComparison.Grade(one, config), one.Samples))
            .Take(SloLimits.RunRequestsMax),
    ];
}

/// <summary>A finding as one gate tells it to another.</summary>
/// <param name="Latency">With its ages at the time of sending.</param>
[Encoded]
public sealed partial record SharedFinding(
    [Field(1, Max = CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(2)] RequestLatency Latency)
{
    // Field 3 must not be used again.
    /// <summary>What another datacenter measured; null if the request does well.</summary>
    [Field(4)]
    public RequestLatency? Better { get; init; }
}

/// <summary>The effect: tells operators that a target became slow for a datacenter, or has
/// recovered.</summary>
public readonly record struct TargetFinding(string Datacenter, string Target, bool IsSlow);

public enum SloVerdict : byte
{
    Accepted,

    /// <summary>This run is known, or a later one is.</summary>
    Duplicate,

    /// <summary>Latencies are not judged.</summary>
    Unknown,
}
