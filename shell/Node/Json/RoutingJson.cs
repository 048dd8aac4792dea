using System.Text.Json.Serialization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Where a job would go, as one gate sees it: <c>GET</c> and <c>POST /v1/routing</c>.</summary>
/// <param name="Reason">Why these datacenters, by its name.</param>
/// <param name="Datacenters">Primaries, then fallback in the order in which they would be tried.</param>
/// <param name="Excluded">Datacenters that the job cannot go to.</param>
/// <param name="Spillovers">What was decided about each preferred primary.</param>
/// <param name="Instead">For every datacenter that is no primary, the rule that speaks against it.</param>
public sealed record RoutingJson(
    RoutingOutcome Outcome,
    string Reason,
    IReadOnlyList<CandidateJson> Datacenters,
    IReadOnlyList<ExclusionJson> Excluded,
    IReadOnlyList<SpilloverJson> Spillovers,
    IReadOnlyList<string> Instead)
{
    /// <summary>The health signals and the prediction of each datacenter, in words.</summary>
    public IReadOnlyList<string>? Signals { get; init; }

    /// <summary>What each gate would choose, this one first; absent unless the job file was sent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GateChoice>? Choices { get; init; }

    /// <summary>What latencies, free cores and earlier jobs do to the choice; absent if nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DecisionNote>? Decisions { get; init; }

    public static RoutingJson Of(ClientResponse.Routed routed) => Of(routed.Report) with
    {
        Choices = routed.Choices.Count == 0 ? null : routed.Choices,
        Decisions = routed.Notes.Count == 0 ? null : routed.Notes,
    };

    public static RoutingJson Of(RoutingReport report) => new(
        report.Outcome,
        RoutingNames.Of(report.Reason),
        [
            .. report.Ranking.Select((score, i) => CandidateJson.Of(score, i < report.PrimaryCount) with
            {
                Wait = report.Waits.ElementAtOrDefault(i),
                IsWaitAtLeast = report.Details.ElementAtOrDefault(i).IsAtLeast,
                LaterWait = report.Details.ElementAtOrDefault(i).Later,
                ObservedJobs = score.ObservedJobs,
            }),
        ],
        [.. report.Excluded.Select(excluded => new ExclusionJson(excluded.Datacenter, excluded.Text))],
        [.. report.Spillovers.Select(SpilloverJson.Of)],
        report.Alternatives)
    {
        Signals = report.Signals,
    };

    /// <summary>What every release understands of a job.</summary>
    public static ClientRequest.PreviewRoute RequestOf(JobSpec spec) =>
        new(spec.Datacenters.AtStart(), new JobNeeds(spec.Workflows).CoresAtPeak);
}

/// <summary>A datacenter that the job can go to.</summary>
/// <param name="Bucket">Its health.</param>
/// <param name="Why">It is no better, by its name.</param>
/// <param name="Score">The latency that ranks it; lower is better.</param>
/// <param name="LatencyMs">Of prediction and observation.</param>
/// <param name="SloLevel">How its jobs' latencies keep to their targets; null where nothing is
/// known.</param>
public sealed record CandidateJson(
    string Datacenter,
    bool IsPrimary,
    DatacenterHealth Bucket,
    string Why,
    double Score,
    double LatencyMs,
    double ObservedMs,
    double ObservedConfidence,
    double PredictedRttMs,
    string? SloLevel)
{
    /// <summary>From how many jobs <see cref="ObservedMs"/> was learned.</summary>
    public long ObservedJobs { get; init; }

    /// <summary>Until the job would have its cores; null where that is not known.</summary>
    public Duration? Wait { get; init; }

    /// <summary>Whether the gate knows only that the wait is no shorter.</summary>
    public bool IsWaitAtLeast { get; init; }

    /// <summary>How long a later workflow would wait for cores, in the middle of the job.</summary>
    public Duration LaterWait { get; init; }

    internal static CandidateJson Of(DatacenterRoutingScore score, bool isPrimary) => new(
        score.Datacenter, isPrimary, score.Bucket, HealthVerdict.NameOf(score.Reason), score.Score,
        score.BlendedLatencyMs, score.ObservedLatencyMs, score.ObservedConfidence, score.PredictedRttMs,
        score.SloLevel is { } level ? SloComplianceScore.NameOf(level) : null);
}

public sealed record ExclusionJson(string Datacenter, string Reason);

/// <param name="Reason">By its name.</param>
/// <param name="Wait">At the primary; null when it never has so many cores.</param>
/// <param name="To">The best other datacenter; null without one.</param>
public sealed record SpilloverJson(
    string Datacenter, bool Spills, string Reason, Duration? Wait, string? To, Duration? WaitThere,
    double PenaltyMs)
{
    internal static SpilloverJson Of(SpilloverDecision decision) => new(
        decision.PrimaryDatacenter, decision.ShouldSpill, decision.ReasonName, decision.PrimaryWait,
        decision.SpilloverDatacenter, decision.SpilloverWait, decision.LatencyPenaltyMs);
}
