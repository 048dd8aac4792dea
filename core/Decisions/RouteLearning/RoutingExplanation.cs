using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

public enum AlternativeKind : byte
{
    /// <summary>It needs a lower score.</summary>
    ScoreBelow,

    /// <summary>It needs a lower score, and the primary's hold-down must end first.</summary>
    ScoreBelowAfterHoldDown,

    /// <summary>It needs a better health.</summary>
    BucketAtLeast,

    /// <summary>It needs free cores sooner.</summary>
    CoresInTime,

    /// <summary>The target must answer it as fast as others.</summary>
    NotSlow,

    /// <summary>The same work must not have been bad there.</summary>
    NotBad,

    /// <summary>Its workers must be under less pressure.</summary>
    LessPressure,

    /// <summary>The job must prefer it.</summary>
    Preferred,

    /// <summary>It cannot run the job.</summary>
    NotExcluded,
}

/// <summary>What would have sent the job to a datacenter that is not a primary.</summary>
/// <param name="Needed">The needed score, health or cores.</param>
/// <param name="Actual">The current value.</param>
/// <param name="Detail">Why it is excluded, how long the hold-down lasts, or how long it waits for
/// cores.</param>
public readonly record struct RoutingAlternative(
    string Datacenter, AlternativeKind Kind, double Needed, double Actual, string Detail)
{
    public string Text => Kind switch
    {
        AlternativeKind.ScoreBelow => $"{Wanted} {LowerScore}",
        AlternativeKind.ScoreBelowAfterHoldDown => $"{Wanted} {Detail} {LowerScore}",
        AlternativeKind.BucketAtLeast =>
            $"{Wanted} if it were {(DatacenterHealth)Needed}; it is {(DatacenterHealth)Actual}",
        AlternativeKind.CoresInTime => string.Create(
            CultureInfo.InvariantCulture,
            $"{Wanted} with {Needed:F0} free cores; its wait for them: {Detail}"),
        AlternativeKind.NotSlow => $"{Wanted} if the target responded to it as well as to others",
        AlternativeKind.NotBad => $"{Wanted} if the same work had done well there last time",
        AlternativeKind.LessPressure => $"{Wanted} if its workers were under less pressure",
        AlternativeKind.Preferred => $"{Wanted} if the job preferred it",
        AlternativeKind.NotExcluded => $"{Datacenter} cannot run the job: {Detail}",
        _ => throw new UnreachableException($"unhandled {Kind}"),
    };

    private string Wanted => $"{Datacenter} would get the job";

    private string LowerScore => Number(Needed) == Number(Actual)
        ? $"with a slightly lower score than its {Number(Actual)}"
        : $"with a score below {Number(Needed)}; it has {Number(Actual)}";

    private static string Number(double value) =>
        string.Create(CultureInfo.InvariantCulture, $"{value:F1}");
}

/// <summary>Explains a routing decision, and what would have changed it.</summary>
public static class RoutingExplanation
{
    /// <summary>For every other datacenter, what would have made it a primary; in the order of the ranking,
    /// then the excluded ones.</summary>
    public static IReadOnlyList<RoutingAlternative> Alternatives(RoutingDecision decision)
    {
        var alternatives = new List<RoutingAlternative>();
        if (decision.ToBeat is { } toBeat)
            foreach (var fallback in decision.Ranking.Skip(decision.PrimaryCount))
                alternatives.Add(AlternativeOf(decision, fallback, toBeat));
        foreach (var excluded in decision.Excluded)
        {
            alternatives.Add(
                new(excluded.Datacenter, AlternativeKind.NotExcluded, 0, 0, RoutingTexts.Of(excluded)));
        }

        return alternatives;
    }

    /// <summary>The decision as text: reason, ranking, spillover, alternatives.</summary>
    /// <param name="current">Where the job is now.</param>
    public static IReadOnlyList<string> Lines(RoutingDecision decision, IEnumerable<string> current)
    {
        var lines = new List<string> { $"{decision.Outcome}: {RoutingTexts.Of(decision.Reason)}" };
        for (var i = 0; i < decision.Ranking.Count; i++)
        {
            var place = i < decision.PrimaryCount ? "chosen" : "fallback";
            lines.Add($"{place} {Describe(decision.Ranking[i])}");
        }

        // A job that spillover lets stay can leave for another reason.
        foreach (var spillover in decision.Spillovers)
            if (spillover.ShouldSpill || current.Contains(spillover.PrimaryDatacenter))
                lines.Add($"{spillover.PrimaryDatacenter}: {Describe(spillover, decision)}");
        foreach (var alternative in Alternatives(decision)) lines.Add(alternative.Text);
        return [.. lines, .. Signals(decision)];
    }

    /// <summary>The health signals and the prediction of each datacenter.</summary>
    public static IEnumerable<string> Signals(RoutingDecision decision) =>
        decision.View.Datacenters.Select(candidate => $"{candidate.Name.Text}: {candidate.Signals.Text}");

    /// <summary>Why no datacenter can run the job, for each datacenter.</summary>
    public static string Failure(RoutingDecision decision) => string.Join(
        "; ",
        decision.Excluded.Select(excluded => $"{excluded.Datacenter}: {RoutingTexts.Of(excluded)}"));

    private static RoutingAlternative AlternativeOf(
        RoutingDecision decision, in DatacenterRoutingScore score, PlaceToBeat toBeat)
    {
        var name = score.Datacenter;
        foreach (var spillover in decision.Spillovers)
        {
            if (!spillover.ShouldSpill || spillover.PrimaryDatacenter != name) continue;
            return new(
                name, AlternativeKind.CoresInTime, decision.Request.CoresRequired, 0,
                WaitIn(name, decision));
        }

        foreach (var detour in decision.Detours)
            if (detour.Left == name) return new(name, KindOf(detour.Why), 0, 0, "");
        if (decision.Reason == RoutingReason.Preferred && !decision.Request.Preferred.Contains(name))
            return new(name, AlternativeKind.Preferred, 0, 0, "");
        if (score.Bucket > toBeat.Bucket)
        {
            return new(
                name, AlternativeKind.BucketAtLeast, (double)toBeat.Bucket, (double)score.Bucket, "");
        }

        return toBeat.HeldUntil is { } until
            ? new(
                name, AlternativeKind.ScoreBelowAfterHoldDown, toBeat.Score, score.Score,
                $"in {Wait(until - decision.At)}")
            : new(name, AlternativeKind.ScoreBelow, toBeat.Score, score.Score, "");
    }

    private static AlternativeKind KindOf(DetourReason why) => why switch
    {
        DetourReason.Slow or DetourReason.LatencyHealth => AlternativeKind.NotSlow,
        DetourReason.Guess => AlternativeKind.NotBad,
        DetourReason.Predicted => AlternativeKind.LessPressure,
    };

    private static string Describe(in DatacenterRoutingScore score)
    {
        var latency = string.Create(
            CultureInfo.InvariantCulture,
            $"latency {score.BlendedLatencyMs:F1} ms (learned {score.ObservedLatencyMs:F1} ms with "
            + $"weight {score.ObservedConfidence:F2}, rtt {score.PredictedRttMs:F1} ms)");
        var others = string.Create(
            CultureInfo.InvariantCulture,
            $"load {score.LoadFactor:F2} x preference {score.PreferenceFactor:F2}");
        // Latencies are not known yet, or too small to matter.
        var parts = score.Score > score.LoadFactor * score.PreferenceFactor
            ? $"{latency} x {others}"
            : $"{others}; {latency} does not count";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{score.Datacenter}: {Standing(score)}, score {score.Score:F1} = {parts}");
    }

    private static string Standing(in DatacenterRoutingScore score) => score.Reason == HealthReason.None
        ? $"{score.Bucket}"
        : $"{score.Bucket} ({RoutingTexts.Of(score.Reason)})";

    private static string Describe(in SpilloverDecision spillover, RoutingDecision decision)
    {
        var wait = WaitIn(spillover.PrimaryDatacenter, decision);
        var here = $"{RoutingTexts.Of(spillover.Reason)} (wait here: {wait}";
        return spillover.SpilloverDatacenter is not { } there
            ? $"{here})"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{here}; in {there}: {WaitIn(there, decision)}, with {spillover.LatencyPenaltyMs:F1} ms "
                + $"more latency)");
    }

    private static string WaitIn(string datacenter, RoutingDecision decision) =>
        decision.FindWait(datacenter) is not { } wait ? Wait(null)
        : Wait(wait.Start, wait.IsAtLeast)
            + (wait.Later > Duration.Zero ? $", and {Wait(wait.Later)} more for a later workflow" : "");

    /// <summary>In whole seconds, rounded up.</summary>
    public static string Wait(Duration? wait, bool isAtLeast = false) => wait is { } known
        ? $"{(isAtLeast ? "at least " : "")}{Duration.FromSeconds((known.Milliseconds + 999) / 1000)}"
        : "unknown";
}
