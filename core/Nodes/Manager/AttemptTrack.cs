using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>What a manager knows of a live attempt besides the ledger.</summary>
[Fingerprinted]
internal sealed partial class AttemptTrack
{
    [NotInFingerprint("follows from the workflow")]
    private List<string?>? _hosts;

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

    /// <summary>Since when this primary can tell how old its workload is at most.</summary>
    public Instant? KnownAt { get; set; }

    public AttemptStats Stats { get; set; } = AttemptStats.None;

    /// <summary>Where its script has said that its requests go.</summary>
    public IReadOnlyList<StepOrigin> Origins { get; set; } = [];

    public IReadOnlyList<string?> ListHosts(WorkflowSpec workflow) =>
        _hosts ??= [.. JobHosts.List(workflow).Distinct(StringComparer.Ordinal)];

    /// <summary>Its workload did not start before.</summary>
    public required Instant StartedAt { get; init; }

    /// <summary>When its numbers came; its start if none has.</summary>
    public required Instant ReportedAt { get; set; }

    /// <summary>When the report came whose numbers the ledger has; its start if it has none.</summary>
    public required Instant SavedAt { get; set; }

    /// <summary>Whether its newest numbers are only in this manager's memory.</summary>
    public bool IsUnsaved { get; set; }

    /// <summary>For how long the attempt, which ends now, may have made load that its outcome
    /// lacks.</summary>
    /// <remarks>A silent worker may be dead, or cut off and still sending. Nobody can tell, so all the time
    /// after its last numbers counts.</remarks>
    /// <param name="order">What its worker was to run.</param>
    /// <param name="isTold">Whether its worker reported the outcome.</param>
    public Duration UnknownOf(WorkflowSpec order, AttemptOutcome outcome, bool isTold, Instant now)
    {
        var stats = outcome.Stats;
        if (!order.MakesLoad || outcome.IsUntouched || stats.IsLast) return Duration.Zero;
        if (outcome.State == AttemptState.Completed) return Duration.Zero;
        var isHttp = order.Kind == WorkflowKind.Http;
        // Some tools tell their numbers only at their end, so one that is stopped takes them with it.
        if (!isHttp && stats.Requests == 0)
            return !isTold || outcome is { State: not AttemptState.Failed, ExitCode: not null }
                ? Duration.Shorter(now - StartedAt, order.Duration)
                : Duration.Zero;
        // A load without numbers has not begun, unless it was killed before its first report.
        var isKilled = outcome.State == AttemptState.KilledByGuard || outcome.HasCrashed;
        if (isTold && (!isHttp || (stats.Ran == Duration.Zero && !isKilled))) return Duration.Zero;
        // Numbers are up to one interval old when they are sent.
        var silence = ProgressPace.IntervalOf(order.Part.Count) + (isTold ? Duration.Zero : now - ReportedAt);
        var covered = (order.WarmUp ?? Duration.Zero) + stats.Ran;
        // A report can be much older than its arrival, for example if this manager was paused.
        if (!isTold) silence = Duration.Longer(silence, now - StartedAt - covered);
        return Duration.Longer(Duration.Shorter(silence, order.Duration - covered), Duration.Zero);
    }
}
