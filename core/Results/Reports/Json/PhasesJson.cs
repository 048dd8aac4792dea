using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Where the time of requests went. A phase that no request had is absent.</summary>
public sealed record PhasesJson
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Lookup { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Connecting { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Tls { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Waiting { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Receiving { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? FirstEvent { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? BetweenEvents { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? Run { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PhaseJson? WithRedirects { get; init; }

    /// <summary>Null if nothing was measured.</summary>
    public static PhasesJson? Of(TrafficStats? traffic) => traffic is null ? null : new PhasesJson
    {
        Lookup = PhaseJson.Of(traffic.Of(Phase.Lookup)),
        Connecting = PhaseJson.Of(traffic.Of(Phase.Connecting)),
        Tls = PhaseJson.Of(traffic.Of(Phase.Tls)),
        Waiting = PhaseJson.Of(traffic.Of(Phase.Waiting)),
        Receiving = PhaseJson.Of(traffic.Of(Phase.Receiving)),
        FirstEvent = PhaseJson.Of(traffic.Of(Phase.FirstEvent)),
        BetweenEvents = PhaseJson.Of(traffic.Of(Phase.BetweenEvents)),
        Run = PhaseJson.Of(traffic.Of(Phase.Run)),
        WithRedirects = PhaseJson.Of(traffic.Of(Phase.WithRedirects)),
    };

    public PhaseJson? Find(Phase phase) => phase switch
    {
        Phase.Lookup => Lookup,
        Phase.Connecting => Connecting,
        Phase.Tls => Tls,
        Phase.Waiting => Waiting,
        Phase.Receiving => Receiving,
        Phase.FirstEvent => FirstEvent,
        Phase.BetweenEvents => BetweenEvents,
        Phase.Run => Run,
        Phase.WithRedirects => WithRedirects,
    };
}

/// <summary>The lengths of one phase in milliseconds.</summary>
public sealed record PhaseJson(
    long Count, decimal MinMs, decimal P50Ms, decimal P95Ms, decimal P99Ms, decimal MaxMs, decimal AvgMs)
{
    public static PhaseJson? Of(LatencyHistogram lengths) => LatencyJson.Of(lengths) is { } of
        ? new PhaseJson(
            of.Count, of.MinMs, of.P50Ms, of.P95Ms, of.P99Ms, of.MaxMs, LatencyJson.Ms(lengths.Mean))
        : null;
}

/// <param name="Status">Null for the statuses that the list has no room for.</param>
public sealed record StatusCountJson(int? Status, long Count)
{
    /// <summary>Null if they were not counted.</summary>
    public static IReadOnlyList<StatusCountJson>? Of(TrafficStats? traffic) => traffic?.Statuses
        .Select(one => new StatusCountJson(one.Status == StatusCount.Other ? null : one.Status, one.Count))
        .ToList();
}
