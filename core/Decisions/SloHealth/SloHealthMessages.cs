using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

// ---- The latencies of a datacenter, at its leading manager: RequestLatencies

public abstract record LatencyInput
{
    private LatencyInput() { }

    /// <summary>What is new in a worker's report about one request of a job with an <c>slo</c>.</summary>
    /// <param name="Request">See <see cref="RequestName"/>.</param>
    /// <param name="Wanted">The targets that the job names.</param>
    /// <param name="Succeeded">Errors can be fast, so only successes have a latency.</param>
    public sealed record Measured(string Request, LatencySlo Wanted, LatencyDigest Succeeded) : LatencyInput;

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

// ---- The findings against all datacenters, at each gate: PartComparisons

public abstract record SloInput
{
    private SloInput() { }

    /// <summary>The heartbeat of a leading manager has arrived.</summary>
    public sealed record Reported(string Datacenter, DatacenterSlo Latencies) : SloInput;

    /// <summary>A job has ended in a datacenter. This gate or another one has got its result.</summary>
    public sealed record Ended(JobPart Part) : SloInput;

    /// <summary>This gate sends a job to the datacenter.</summary>
    public sealed record Chosen(string Datacenter, JobWorkload Job) : SloInput;

    /// <summary>Another gate has told what it has found.</summary>
    public sealed record FindingHeard(SharedFinding Finding) : SloInput;
}

/// <summary>A finding as one gate tells it to another, with its ages at the time of sending.</summary>
/// <param name="Part">Its age is that of the last bad part.</param>
[Encoded]
public sealed partial record SharedFinding([Field(1)] JobPart Part)
{
    [Field(2, Max = SloLimits.AgeMsMax, InMilliseconds = true)]
    public Duration? OtherGoodAge { get; init; }

    [Field(3, Max = SloLimits.AgeMsMax, InMilliseconds = true)]
    public Duration? TrialAge { get; init; }

    [Field(4, Max = SloLimits.BadTrialsMax)]
    public int BadTrials { get; init; }
}

public abstract record SloEffect
{
    private SloEffect() { }

    /// <summary>Tells operators that a target has got its first finding there, or lost its last.</summary>
    public sealed record Tell(string Datacenter, string Target, bool IsBlamed) : SloEffect;

    /// <summary>Moves the jobs away that wait there, and that a finding applies to.</summary>
    public sealed record Evacuate(string Datacenter) : SloEffect;
}

public enum SloVerdict : byte
{
    Accepted,

    /// <summary>The chosen job tries the datacenter, so the other gates must not send one too.</summary>
    Trial,

    /// <summary>It is known, or too old.</summary>
    Duplicate,

    /// <summary>Parts are not compared.</summary>
    Unknown,
}
