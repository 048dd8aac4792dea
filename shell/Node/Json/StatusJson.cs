using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>A job as <c>GET /v1/jobs/{id}</c>, its events and a cancellation show it.</summary>
/// <param name="Revision">Changes with every visible change; compare for equality only.</param>
/// <param name="IsTerminal">Whether it has ended. Only the numbers of a late datacenter can still
/// come.</param>
/// <param name="Slo">How its latencies keep to their targets where it runs, in lines; empty where the gate
/// that is asked heard nothing of them lately.</param>
/// <param name="Report">The merged result, once the job has ended; before that, the numbers so far for those
/// who ask for them.</param>
/// <param name="Spec">The job file; left out of events.</param>
public sealed record StatusJson(
    JobId Id,
    string Name,
    JobState State,
    string Reason,
    string Revision,
    bool IsTerminal,
    WallTime Submitted,
    WallTime? Ended,
    IReadOnlyList<SlotJson> Slots,
    IReadOnlyList<string> Slo,
    ReportJson? Report,
    JsonElement? Spec)
{
    /// <summary>When it came to its state; a running job: when it began.</summary>
    public WallTime? Since { get; init; }

    /// <summary>The name of the token that submitted the job; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }

    /// <summary>Whether secrets are replaced by <c>***</c>, because the reader is neither the owner nor an
    /// operator; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsMasked { get; init; }

    /// <summary>Whether it waits for an operator after a restore; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    /// <summary>Its steps before the load; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BeforeAfterJson? Before { get; init; }

    /// <summary>Its steps after the load; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BeforeAfterJson? After { get; init; }

    /// <summary>The first failures of a job that has no report yet; absent when there are none, and in
    /// events.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FailureJson>? Failures { get; init; }

    /// <summary>Of the answers since the event before; only in events with a report.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LatencyJson? Recent { get; init; }

    /// <summary>Only in events with a report, until the job has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClockJson? Clock { get; init; }

    /// <summary>The rate and the latencies of the last seconds; only in events with a report, while the job
    /// makes load.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CurrentLoadJson? Current { get; init; }

    /// <summary>Only in events with a report, once the job has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConclusionJson? Conclusion { get; init; }
}

/// <summary>How far a job is by the gate's clock. The reader's own clock may be wrong.</summary>
/// <param name="ElapsedSeconds">How long a running job has run. For any other job: the time since its
/// submission.</param>
/// <param name="LeftSeconds">How long it still takes at least; null unless it runs, and if iterations can
/// end it sooner.</param>
public sealed record ClockJson(decimal ElapsedSeconds, decimal? LeftSeconds);

/// <summary>One target place of a job, with every workflow of the job in order.</summary>
/// <param name="Datacenter">Empty as long as the slot is assigned to none.</param>
/// <param name="State">How the slot ended; null until it has.</param>
public sealed record SlotJson(
    int Slot,
    string Datacenter,
    SlotPhase Phase,
    SlotState? State,
    string Reason,
    IReadOnlyList<WorkflowJson> Workflows)
{
    /// <summary>How long its datacenter has been silent; absent if it answers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? SilentSeconds { get; init; }

    /// <summary>Until when its load may run out of the gates' reach; absent if they reach it, or if it has
    /// stopped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WallTime? LoadUntil { get; init; }

    /// <summary>Absent unless the job has a total load, or may move.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ShareJson? Share { get; init; }

    /// <inheritdoc cref="SilenceText"/>
    internal string? Silence(JobState job) => Reason == EarlierHosts.DescribeDoubt(Datacenter)
        ? Reason
        : SilenceText.Of(Datacenter, SilentSeconds, LoadUntil, job);
}

/// <summary>One workflow in one slot: live numbers while it runs, then the final ones.</summary>
/// <param name="Worker">Where it runs or ran; empty as long as it has no worker.</param>
/// <param name="State">How its accepted attempt ended; null until then, and for one never tried.</param>
/// <param name="Attempts">Attempts made, known once it has ended; 0 before.</param>
/// <param name="Output">The end of an exec workload's output; null when there is none. Only events with a
/// report have it, and only if the workflow did not complete.</param>
public sealed record WorkflowJson(
    string Name,
    WorkflowPhase Phase,
    AttemptState? State,
    string Reason,
    string Worker,
    int Attempts,
    int? ExitCode,
    NumbersJson Numbers,
    string? Output)
{
    /// <summary>Such as <c>2 of 4</c> where several workers share the workflow; absent elsewhere.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Part { get; init; }

    /// <summary>Absent during a first attempt, and once the datacenter has reported its result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetryJson? Retry { get; init; }
}
