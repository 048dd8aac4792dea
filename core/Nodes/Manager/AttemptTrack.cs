using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>What a manager knows of a live attempt besides the ledger.</summary>
[Fingerprinted]
internal sealed partial class AttemptTrack
{
    /// <summary>Whether the worker is known to have it.</summary>
    public bool IsAccepted { get; set; }

    /// <summary>Whether the last start was held back.</summary>
    public bool IsHeldBack { get; set; }

    /// <summary>Whether this or an earlier primary may have asked the worker to start it.</summary>
    public bool IsTouched { get; set; }

    /// <summary>When the unanswered start or stop was first sent.</summary>
    public Instant? FirstSentAt { get; set; }

    /// <summary>Why the worker refused the last start.</summary>
    public string? Refusal { get; set; }

    /// <summary>Number of the newest report.</summary>
    public long Revision { get; set; } = long.MinValue;

    /// <summary>How long its workload can run within the leases granted so far, on the worker's clock. Null
    /// until a heartbeat tells its age.</summary>
    public Duration? LoadMax { get; set; }

    public RunStats Stats { get; set; } = RunStats.None;
}
