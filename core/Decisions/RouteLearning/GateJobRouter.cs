using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Chooses the datacenters of a job: it ranks those that can run it by the
/// <see cref="RankingRules"/>, and then asks whether the job leaves a full preferred one.</summary>
/// <remarks>It remembers nothing, so equal inputs give equal decisions.</remarks>
public sealed class GateJobRouter(CapacityConfig capacity, IBlendedLatencies latencies)
{
    private readonly RoutingScorer _scorer = new(latencies);

    public RoutingDecision RouteJob(RoutingRequest request, RoutingView view, Instant now)
    {
        Invariant.Holds(request.Count >= 1);
        var ranked = new List<RankedDatacenter>();
        var excluded = new List<Exclusion>();
        foreach (var candidate in view.Datacenters)
        {
            var exclusion = CandidateFilter.ExclusionOf(candidate, request);
            if (exclusion == ExclusionReason.None)
                ranked.Add(new(request, candidate, _scorer.Score(candidate, view.IsBootstrap, now)));
            else
                excluded.Add(new(candidate.Name.Text, exclusion, candidate.HealthReason));
        }

        ranked.Sort((one, other) => RankingRules.Compare(one, other).Order);
        var spillovers = Spill(ranked, Math.Min(request.Count, ranked.Count));
        return new RoutingDecision(request, view, ranked, excluded, spillovers);
    }

    /// <summary>Decides for each preferred primary whether the job stays. One that it leaves becomes the
    /// first fallback.</summary>
    private List<SpilloverDecision> Spill(List<RankedDatacenter> ranked, int primaries)
    {
        var decisions = new List<SpilloverDecision>();
        foreach (var home in ranked[..primaries].Where(place => place.IsPreferred).Reverse())
        {
            // The other preferred ones have no shorter wait, or they would be primaries.
            var others = ranked[primaries..].FindAll(place => place is { IsFit: true, IsPreferred: false });
            var decision =
                SpilloverEvaluator.Evaluate(capacity, Describe(home), [.. others.Select(Describe)]);
            decisions.Add(decision);
            if (!decision.ShouldSpill) continue;

            var there = others.First(place => place.Name == decision.SpilloverDatacenter);
            ranked.Remove(there);
            ranked.Remove(home);
            ranked.InsertRange(primaries - 1, [there, home]);
        }

        return decisions;
    }

    private static SpilloverCandidate Describe(RankedDatacenter place) =>
        new(place.Candidate.Capacity, place.Candidate.RttMs);
}
