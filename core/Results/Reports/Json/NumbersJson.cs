using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>What was counted and measured.</summary>
/// <param name="Requests">Requests that ended, errors included.</param>
/// <param name="ErrorRate">Errors per request, 0 to 1, to six decimals.</param>
/// <param name="Dropped">Arrivals of an open model that were never sent.</param>
/// <param name="MinMs">This and the following are of all responses, whatever their status, and of the
/// requests that timed out or broke off; null when there are none.</param>
public sealed record NumbersJson(
    long Requests,
    long Errors,
    decimal ErrorRate,
    long Dropped,
    long BytesReceived,
    decimal? MinMs,
    decimal? P50Ms,
    decimal? P95Ms,
    decimal? P99Ms,
    decimal? MaxMs,
    IReadOnlyList<ErrorKindJson> ErrorKinds) : TrafficJson
{
    /// <summary>Whether nothing was reported, although load may have run. Then the counts mean nothing.
    /// Absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnknown { get; init; }

    /// <summary>For how long load was made, all attempts and datacenters together.</summary>
    public decimal LoadSeconds { get; init; }

    /// <summary>Requests a second; only if workers share a workflow, or a part has moved.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? Rate { get; init; }

    /// <summary>Processor time that the workloads used; absent where it was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public decimal? CpuSeconds { get; init; }

    /// <summary>The most memory that one workload held; absent where it was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? PeakMemoryBytes { get; init; }

    /// <summary>Of the responses with an expected status alone; null when there are none.</summary>
    public LatencyJson? Succeeded { get; init; }

    /// <summary>Of the responses with another status, and of the requests that timed out; null when there are
    /// none.</summary>
    public LatencyJson? Failed { get; init; }

    /// <summary>How late the load generator itself was; absent when it was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LatencyJson? Lag { get; init; }

    /// <summary>Absent if a part of the load does not count them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IterationsJson? Iterations { get; init; }

    public static NumbersJson Of(ReportRow row) => Of(row.Stats) with
    {
        IsUnknown = row.IsUnknown,
        Rate = (decimal?)row.RateMillionths / 1_000_000m,
    };

    public static NumbersJson Of(AttemptStats stats)
    {
        var latency = LatencyJson.Of(stats.Latency);
        var isApart = stats.HasLatenciesApart;
        return new NumbersJson(
            stats.Requests,
            stats.Errors,
            ReportRow.Millionths(stats.Errors, stats.Requests) / 1_000_000m,
            stats.Dropped,
            stats.BytesReceived,
            latency?.MinMs,
            latency?.P50Ms,
            latency?.P95Ms,
            latency?.P99Ms,
            latency?.MaxMs,
            [.. stats.ErrorKinds.Select(kind => new ErrorKindJson(kind.Kind, kind.Count))])
        {
            LoadSeconds = stats.Ran.Milliseconds / 1000m,
            CpuSeconds = stats.CpuMilliseconds / 1000m,
            PeakMemoryBytes = stats.PeakMemoryBytes,
            Succeeded = isApart ? LatencyJson.Of(stats.Succeeded) : null,
            Failed = isApart ? LatencyJson.Of(stats.Failed) : null,
            Lag = LatencyJson.Of(stats.Lag),
            Iterations = IterationsJson.Of(stats),
        }.With<NumbersJson>(stats.Traffic);
    }
}

/// <summary>The traffic of a step or of many. JSON has these fields after those of the derived record. They
/// are absent if they were not measured, as by load tools.</summary>
public abstract record TrafficJson
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhasesJson? Phases { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StatusCountJson>? Statuses { get; init; }

    /// <summary>New ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Connections { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? BytesSent { get; init; }

    /// <summary>Requests that were sent a second time, because the server had not taken them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Resent { get; init; }

    private protected T With<T>(TrafficStats? traffic) where T : TrafficJson => (T)this with
    {
        Phases = PhasesJson.Of(traffic),
        Statuses = StatusCountJson.Of(traffic),
        Connections = traffic?.Connections,
        BytesSent = traffic?.BytesSent,
        Resent = traffic?.Resent,
    };
}

/// <summary>Latencies in milliseconds.</summary>
public sealed record LatencyJson(
    long Count, decimal MinMs, decimal P50Ms, decimal P95Ms, decimal P99Ms, decimal MaxMs)
{
    public static LatencyJson? Of(LatencyHistogram latency) => latency.Count == 0
        ? null
        : new LatencyJson(
            latency.Count, Ms(latency.Min), Ms(latency.Quantile(500_000)), Ms(latency.Quantile(950_000)),
            Ms(latency.Quantile(990_000)), Ms(latency.Max));

    internal static decimal Ms(Duration value) => value.Nanoseconds / 1_000 / 1000m;
}

public sealed record ErrorKindJson(string Kind, long Count);
