using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Explains a routing decision.</summary>
public static class RoutingExplanation
{
    /// <summary>For every other datacenter, the rule that speaks against it; in the order of the ranking,
    /// then the excluded ones.</summary>
    public static IEnumerable<string> Alternatives(RoutingDecision decision) => decision.Fallbacks
        .Select(fallback => $"{decision.LastPrimary.Name} comes before {fallback.Name} by "
            + RoutingTexts.Of(decision.FindRuleAgainst(fallback)))
        .Concat(decision.Excluded.Select(
            excluded => $"{excluded.Datacenter} cannot run the job: {RoutingTexts.Of(excluded)}"));

    /// <summary>The decision as text: reason, ranking, spillover, alternatives.</summary>
    public static IReadOnlyList<string> Lines(RoutingDecision decision) =>
    [
        $"{decision.Outcome} by {RoutingTexts.Of(decision.Reason)}",
        .. decision.Ranking.Select((place, rank) =>
            $"{(rank < decision.PrimaryCount ? "chosen" : "fallback")} {Describe(place, decision)}"),
        .. decision.Spillovers.Select(
            spillover => $"{spillover.PrimaryDatacenter}: {Describe(spillover, decision)}"),
        .. Alternatives(decision),
        .. Signals(decision),
    ];

    /// <summary>The health signals and the prediction of each datacenter.</summary>
    public static IEnumerable<string> Signals(RoutingDecision decision) =>
        decision.View.Datacenters.Select(candidate => $"{candidate.Name.Text}: {candidate.Signals.Text}");

    /// <summary>Why no datacenter can run the job, for each datacenter.</summary>
    public static string Failure(RoutingDecision decision) => string.Join(
        "; ",
        decision.Excluded.Select(excluded => $"{excluded.Datacenter}: {RoutingTexts.Of(excluded)}"));

    /// <summary>In whole seconds, rounded up.</summary>
    public static string Wait(Duration? wait, bool isAtLeast = false) => wait is { } known
        ? $"{(isAtLeast ? "at least " : "")}{Duration.FromSeconds((known.Milliseconds + 999) / 1000)}"
        : "unknown";

    private static string Describe(RankedDatacenter place, RoutingDecision decision)
    {
        var score = place.Score;
        var why = score.Reason == HealthReason.None ? "" : $" ({RoutingTexts.Of(score.Reason)})";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{place.Name}: wait {WaitIn(place.Name, decision)}, {score.Bucket}{why}, latency "
            + $"{score.BlendedLatencyMs:F1} ms (learned {score.ObservedLatencyMs:F1} ms with weight "
            + $"{score.ObservedConfidence:F2}, rtt {score.PredictedRttMs:F1} ms)");
    }

    private static string Describe(SpilloverDecision spillover, RoutingDecision decision)
    {
        var wait = WaitIn(spillover.PrimaryDatacenter, decision);
        var here = $"{RoutingTexts.Of(spillover.Reason)} (wait here: {wait}";
        return spillover.SpilloverDatacenter is not { } there
            ? $"{here})"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{here}; in {there}: {WaitIn(there, decision)}, with "
                + $"{Math.Max(0, spillover.LatencyPenaltyMs):F1} ms more latency)");
    }

    private static string WaitIn(string datacenter, RoutingDecision decision) =>
        decision.FindWait(datacenter) is not { } wait ? Wait(null)
        : Wait(wait.Start, wait.IsAtLeast)
            + (wait.Later > Duration.Zero ? $", and {Wait(wait.Later)} more for a later workflow" : "");
}
