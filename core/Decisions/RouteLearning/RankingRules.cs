using System.Collections.Immutable;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A datacenter that can run a job, with all that ranks it.</summary>
public sealed record RankedDatacenter(
    RoutingRequest Job, DatacenterCandidate Candidate, DatacenterRoutingScore Score)
{
    public string Name => Candidate.Name.Text;

    public bool IsPreferred { get; } = Job.Prefers(Candidate.Name);

    /// <summary>Whether a finding keeps the job out. A job tries such a datacenter only if it starts at once.
    /// </summary>
    public bool IsAvoided => !IsPreferred && Candidate.Findings.Any(
        finding => finding.TrialIn > Duration.Zero || !Candidate.HasCores);

    /// <summary>Whether it passes the rules that come before the job's preference.</summary>
    public bool IsFit => Candidate is { IsTooSmall: false, MissingTool: null, IsReady: true } && !IsAvoided;
}

/// <summary>The rules that rank datacenters, in their order. The first one that tells two apart decides.
/// </summary>
internal static class RankingRules
{
    // The lower number comes first.
    private static readonly ImmutableArray<(RoutingReason, Func<RankedDatacenter, double>)> All =
    [
        (RoutingReason.Workers, place => place.Candidate.IsTooSmall ? 1 : 0),
        (RoutingReason.Workers, place => place.Candidate.MissingTool is null ? 0 : 1),
        // A manager that restarts is soon back, so a job waits for it rather than go to a finding.
        (RoutingReason.Finding, place => place.IsAvoided ? 1 : 0),
        (RoutingReason.Answers, place => place.Candidate.IsReady ? 0 : 1),
        (RoutingReason.Preferred, place => place.IsPreferred ? 0 : 1),
        (RoutingReason.ShortestWait, MeasureWait),
        (RoutingReason.RanEarlier, place => place.Job.Earlier.Contains(place.Name) ? 0 : 1),
        (RoutingReason.LastJob, place => (int)(place.Candidate.LastFault?.Grade ?? PartGrade.Good)),
        (RoutingReason.Health, MeasureHealth),
        (RoutingReason.Prediction, MeasurePressure),
        (RoutingReason.Latency, place => place.Score.Score),
    ];

    /// <summary>Below 0 if the first one comes first, and the rule that says so.</summary>
    /// <param name="ignored">Rules that do not count.</param>
    public static (int Order, RoutingReason Reason) Compare(
        RankedDatacenter one, RankedDatacenter other, params ReadOnlySpan<RoutingReason> ignored)
    {
        foreach (var (reason, measure) in All)
        {
            var order = ignored.Contains(reason) ? 0 : measure(one).CompareTo(measure(other));
            if (order != 0) return (order, reason);
        }

        return (string.CompareOrdinal(one.Name, other.Name), RoutingReason.Name);
    }

    private static double MeasureWait(RankedDatacenter place) =>
        place.Candidate.Capacity.EstimatedWait?.Nanoseconds ?? double.PositiveInfinity;

    private static double MeasureHealth(RankedDatacenter place)
    {
        // The wait has already said that it is full.
        var own = place.Score.Reason == HealthReason.NoFreeCore ? 0 : (int)place.Score.Bucket;
        return Math.Max(own, (int)place.Candidate.Signals.LatencyHealth);
    }

    private static double MeasurePressure(RankedDatacenter place) =>
        place.Job.Workload.HasSlo && place.Candidate.Signals.Prediction is { IsCrowded: true } predicted
            ? predicted.Score
            : 0;
}
