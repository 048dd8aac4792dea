using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>A job that was taken.</summary>
/// <param name="Status">Path of its status.</param>
/// <param name="Events">Path of its events.</param>
/// <param name="Notes">What the job's author should know, such as a value lowered to its ceiling.</param>
/// <param name="Deduplicated">The submission had a key: repeating it with the same one makes no second
/// job.</param>
/// <param name="WasDuplicate">An earlier submission with the same key made the job.</param>
/// <param name="OriginalJobId">The job of that submission.</param>
public sealed record AcceptedJson(
    JobId Id,
    string Name,
    string Status,
    string Events,
    IReadOnlyList<FaultJson> Notes,
    [property: JsonPropertyName("deduplicated")]
    bool Deduplicated = false,
    [property: JsonPropertyName("was_duplicate")]
    bool WasDuplicate = false,
    [property: JsonPropertyName("original_job_id")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    JobId? OriginalJobId = null)
{
    /// <summary>What the job puts on its target; absent without http workflows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LoadJson? Load { get; init; }
}

/// <summary>A file that the gates keep for jobs.</summary>
public sealed record FileJson(string Sha256, long Bytes);

/// <summary>Jobs, newest first.</summary>
/// <param name="Missing">Gates that did not answer in time, or could not filter: their jobs may be
/// missing.</param>
public sealed record JobListJson(IReadOnlyList<SummaryJson> Jobs, IReadOnlyList<string> Missing)
{
    /// <summary>A filter did not reach all jobs that had ended by then; absent if the list lacks
    /// none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WallTime? UnsearchedUntil { get; init; }
}

public sealed record SummaryJson(JobId Id, string Name, JobState State, string Reason, WallTime Submitted)
{
    /// <summary>As in the job's report. This and the following are absent while the job runs, and if its
    /// archive lacks them. The numbers are also absent if they are unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobConclusion? Conclusion { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Requests { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Errors { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? ErrorRate { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? P95Ms { get; init; }

    /// <summary>The first threshold that the job crossed; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Crossed { get; init; }

    /// <summary>The name of the token that submitted the job; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }

    /// <summary>Whether it waits for an operator after a restore; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    /// <summary>The conclusion as people read it, such as <c>passed with errors</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ConclusionWords =>
        Conclusion is { } known ? ConclusionJson.Describe(known, Errors ?? 0) : null;

    /// <summary>The crossed threshold, or why the job is inconclusive; absent for other jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Why =>
        Crossed ?? (Conclusion == JobConclusion.Inconclusive ? "too much load is missing" : null);

    public static SummaryJson Of(JobSummary job) =>
        new(job.Id, job.Name, job.State, job.Reason, job.Submitted)
        {
            Owner = job.Owner,
            Conclusion = job.Ending?.Conclusion,
            IsHeld = job.IsHeld,
            P95Ms = job.Ending?.P95?.Nanoseconds / 1000 / 1000m,
            Crossed = job.Ending?.Crossed,
            Requests = job.Ending is { IsUnknown: false } ? job.Ending.Requests : null,
            Errors = job.Ending is { IsUnknown: false } ? job.Ending.Errors : null,
            ErrorRate = job.Ending is { IsUnknown: false } ending
                ? ReportRow.Millionths(ending.Errors, ending.Requests) / 1_000_000m
                : null,
        };
}

/// <summary>An error, as RFC 9457 has it.</summary>
/// <param name="Type">Names the kind of error; stable.</param>
/// <param name="Faults">Everything that is wrong with the request, where it can be pointed at.</param>
/// <param name="Allowed">The paths or methods there are, where an unknown one was asked for.</param>
public sealed record ProblemJson(
    string Type,
    string Title,
    int Status,
    string Detail,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    IReadOnlyList<FaultJson>? Faults = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    IReadOnlyList<string>? Allowed = null)
{
    public const string ContentType = "application/problem+json";
}

/// <param name="Path">JSON path of what is wrong; <c>$</c> is the whole body, <c>?name</c> a query
/// parameter.</param>
public sealed record FaultJson(string Path, string Message);
