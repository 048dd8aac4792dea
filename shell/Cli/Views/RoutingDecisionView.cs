using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Where a job would go, and why.</summary>
internal static class RoutingDecisionView
{
    private static readonly (string Name, string Text)[] Reasons =
    [
        .. Enum.GetValues<RoutingReason>().Select(one => (RoutingNames.Of(one), RoutingTexts.Of(one))),
        .. Enum.GetValues<SpilloverReason>()
            .Select(one => (SpilloverDecision.NameOf(one), RoutingTexts.Of(one))),
        // The name of an exclusion does not tell why a datacenter is unhealthy.
        .. Enum.GetValues<ExclusionReason>().Except([ExclusionReason.None, ExclusionReason.Unhealthy])
            .Select(one => (Exclusion.NameOf(one), RoutingTexts.Of(new Exclusion("", one, default)))),
    ];

    public static void Draw(RoutingJson routing, DatacenterChoice places, CliContext context)
    {
        IReadOnlyList<string> chosen = routing.Choices is [var own, ..]
            ? own.Datacenters
            : [.. routing.Datacenters.Where(one => one.IsPrimary).Select(one => one.Datacenter)];
        string?[] lines =
        [
            Sentence(routing, chosen),
            Words(routing.Reason),
            .. DecisionLines.Of(routing.Decisions),
            Disagreement(routing.Choices ?? [], chosen),
            .. routing.Excluded.Where(one => context.IsVerbose || one.Reason != "not_in_only")
                .Select(one => $"{one.Datacenter} is excluded: {Words(one.Reason)}"),
            places.IsTotal ? $"load: {places.Split}" : null,
            .. places.Named.Intersect(routing.Excluded.Select(one => one.Datacenter))
                .Select(name => $"the job cannot start without {name}, which has a share"),
        ];
        foreach (var line in lines.OfType<string>()) context.Out.WriteLine(Figures.Clean(line));
        if (!context.IsVerbose) return;

        if (routing.Datacenters.Count > 0) Screen.Draw(Candidates(routing.Datacenters, chosen), context);
        string[] details = [.. routing.Spillovers.Select(Of), .. routing.Instead, .. routing.Signals ?? []];
        foreach (var line in details) context.Out.WriteLine(Figures.Clean(line));
    }

    private static string Sentence(RoutingJson routing, IReadOnlyList<string> chosen)
    {
        if (chosen.Count == 0) return "No datacenter can run the job now.";
        if (routing.Outcome == RoutingOutcome.Failed)
            return $"The job would wait for workers in {string.Join(", ", chosen)}.";
        var places = routing.Datacenters.Where(one => chosen.Contains(one.Datacenter)).ToList();
        var (longest, isAtLeast) = (places.Max(one => one.Wait), places.Exists(one => one.IsWaitAtLeast));
        var start = places.Count < chosen.Count || places.Exists(one => one.Wait is null)
            ? "after a wait for cores"
            : longest == Duration.Zero ? $"at once{(isAtLeast ? " if the newest jobs leave it room" : "")}"
            : $"after {(isAtLeast ? "at least" : "about")} {RoutingExplanation.Wait(longest)}";
        var later = places.Select(one => one.LaterWait).DefaultIfEmpty().Max();
        return $"The job would run in {string.Join(", ", chosen)}, {start}"
            + (routing.Outcome == RoutingOutcome.Degraded ? ", but the cluster has problems there." : ".")
            + (later > Duration.Zero
                ? $" A later workflow would wait about {RoutingExplanation.Wait(later)} for its cores."
                : "");
    }

    private static string? Disagreement(IReadOnlyList<GateChoice> choices, IReadOnlyList<string> chosen)
    {
        List<string> others =
        [
            .. from one in choices
               where !one.Datacenters.ToHashSet().SetEquals(chosen)
               select $"{one.Gate} would choose {string.Join(", ", one.Datacenters.DefaultIfEmpty("none"))}",
        ];
        return others.Count == 0
            ? null
            : $"Any gate can get the job: {string.Join("; ", others)}.";
    }

    private static Sheet Candidates(IReadOnlyList<CandidateJson> candidates, IReadOnlyList<string> chosen) =>
        new(
            [
                new("datacenter"), new("place"), new("cores in"), new("health"), new("why"),
                new("latency ms", true), new("learned ms", true), new("jobs", true),
                new("weight", true), new("rtt ms", true), new("slo"),
            ],
            candidates.Select(one => (IReadOnlyList<string>)
            [
                one.Datacenter, chosen.Contains(one.Datacenter) ? "chosen" : "fallback",
                RoutingExplanation.Wait(one.Wait, one.IsWaitAtLeast), Figures.Word(one.Bucket),
                one.Why == "none" ? Figures.None : Words(one.Why),
                One(one.LatencyMs), One(one.ObservedMs), Figures.Count(one.ObservedJobs),
                Two(one.ObservedConfidence), One(one.PredictedRttMs),
                // The level's name in JSON reads like the opposite.
                one.SloLevel == "exceeding" ? "well met" : one.SloLevel ?? "",
            ]));

    private static string Of(SpilloverJson spillover)
    {
        var wait = RoutingExplanation.Wait(spillover.Wait);
        var there = spillover.To is null
            ? ""
            : $"; {spillover.To} has them in {RoutingExplanation.Wait(spillover.WaitThere)}";
        return $"{spillover.Datacenter}: {Words(spillover.Reason)} (cores in {wait}{there})";
    }

    /// <summary>A reason of a later release keeps its name.</summary>
    private static string Words(string name) => Reasons.FirstOrDefault(one => one.Name == name).Text
        ?? name.Replace('_', ' ');

    private static string One(double value) => value.ToString("0.0", CultureInfo.InvariantCulture);

    private static string Two(double value) => value.ToString("0.00", CultureInfo.InvariantCulture);
}
