using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Where a job would go, and why.</summary>
internal static class RoutingDecisionView
{
    public static void Draw(RoutingJson routing, DatacenterChoice places, CliContext context)
    {
        var outcome = Figures.Word(routing.Outcome);
        Screen.Line($"{outcome}: {routing.Reason}", outcome, context);
        if (routing.Datacenters.Count > 0) Screen.Draw(Candidates(routing.Datacenters), context);
        foreach (var spillover in routing.Spillovers) context.Out.WriteLine(Figures.Clean(Of(spillover)));
        foreach (var excluded in routing.Excluded)
            context.Out.WriteLine(Figures.Clean($"{excluded.Datacenter} is excluded: {excluded.Reason}"));
        foreach (var line in routing.Instead.Concat(routing.Signals ?? []))
            context.Out.WriteLine(Figures.Clean(line));
        if (places.IsTotal) context.Out.WriteLine(Figures.Clean($"load: {places.Split}"));
        foreach (var name in places.Named.Intersect(routing.Excluded.Select(one => one.Datacenter)))
            context.Out.WriteLine(Figures.Clean($"the job cannot start without {name}, which has a share"));
    }

    private static Sheet Candidates(IReadOnlyList<CandidateJson> candidates) => new(
        [
            new("datacenter"), new("place"), new("cores in"), new("bucket"), new("why"), new("score", true),
            new("latency ms", true), new("observed ms", true), new("by", true), new("rtt ms", true),
            new("load", true), new("slo", true), new("level"),
            new("prefer", true),
        ],
        candidates.Select(candidate => (IReadOnlyList<string>)
        [
            candidate.Datacenter, candidate.IsPrimary ? "primary" : "fallback",
            candidate.Wait?.ToString() ?? "unknown",
            Figures.Word(candidate.Bucket), candidate.Why, One(candidate.Score), One(candidate.LatencyMs),
            One(candidate.ObservedMs), Two(candidate.ObservedConfidence), One(candidate.PredictedRttMs),
            Two(candidate.Load), Two(candidate.Slo),
            candidate.SloLevel ?? "", Two(candidate.Preference),
        ]));

    private static string Of(SpilloverJson spillover)
    {
        var wait = spillover.Wait?.ToString() ?? "unknown";
        var there = spillover.To is null
            ? ""
            : $"; {spillover.To} has them in {spillover.WaitThere?.ToString() ?? "unknown time"}";
        return $"{spillover.Datacenter}: {spillover.Reason}, cores in {wait}{there}";
    }

    private static string One(double value) => value.ToString("0.0", CultureInfo.InvariantCulture);

    private static string Two(double value) => value.ToString("0.00", CultureInfo.InvariantCulture);
}
