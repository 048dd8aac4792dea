using Hyperscale.Det.Decisions.CapacitySpillover;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A routing decision with everything that led to it.</summary>
/// <remarks>Every datacenter of the view is either in the ranking or excluded.</remarks>
/// <param name="Ranking">Primaries, then fallbacks, in the order in which to try them.</param>
/// <param name="Spillovers">For each preferred datacenter that was a primary at first.</param>
public sealed record RoutingDecision(
    RoutingRequest Request,
    RoutingView View,
    IReadOnlyList<RankedDatacenter> Ranking,
    IReadOnlyList<Exclusion> Excluded,
    IReadOnlyList<SpilloverDecision> Spillovers)
{
    /// <summary>As many as the job wants, if so many can run it.</summary>
    public int PrimaryCount => Math.Min(Request.Count, Ranking.Count);

    public IEnumerable<string> Primaries => Ranking.Take(PrimaryCount).Select(place => place.Name);

    public IEnumerable<RankedDatacenter> Fallbacks => Ranking.Skip(PrimaryCount);

    /// <summary>The primary that a fallback would have to beat.</summary>
    public RankedDatacenter LastPrimary => Ranking[PrimaryCount - 1];

    /// <summary>The first rule that has changed the choice, or else the one that has beaten the runner-up.
    /// </summary>
    public RoutingReason Reason
    {
        get
        {
            if (Ranking.Count == 0) return RoutingReason.NoneEligible;
            var deciding =
                from fallback in Fallbacks.Index()
                let rule = FindRuleAgainst(fallback.Item)
                where fallback.Index == 0 || WinsWithout(fallback.Item, rule, RoutingReason.LastJob)
                select rule;
            return deciding.DefaultIfEmpty(RoutingReason.OnlyChoice).Min();
        }
    }

    public RoutingOutcome Outcome
    {
        get
        {
            var primaries = Ranking.Take(PrimaryCount).ToList();
            if (primaries.Count == 0) return RoutingOutcome.Failed;
            if (primaries.Exists(place => place.Score.Bucket >= DatacenterHealth.Degraded))
                return RoutingOutcome.Degraded;
            return primaries.TrueForAll(place => place.Candidate.HasCores)
                ? RoutingOutcome.Routed
                : RoutingOutcome.Queued;
        }
    }

    /// <summary>The fallback that would be a primary if the gate had learned nothing; null if none would.
    /// </summary>
    public RankedDatacenter? Delaying => Fallbacks.FirstOrDefault(fallback =>
        FindRuleAgainst(fallback) == RoutingReason.Latency
        && RoutingScorer.WinsUnlearned(fallback.Score, LastPrimary.Score, View.IsBootstrap));

    /// <summary>The job's wait for cores there; null if it is endless or unknown.</summary>
    public CoreEstimate? FindWait(string datacenter) =>
        View.Datacenters.First(there => there.Name.Text == datacenter).Capacity.Estimate;

    public RoutingReason FindRuleAgainst(RankedDatacenter fallback)
    {
        var (order, reason) = RankingRules.Compare(LastPrimary, fallback);
        // Only spillover overrules the ranking.
        return order < 0 ? reason : RoutingReason.Spillover;
    }

    /// <summary>The fallbacks that these rules alone keep from being primaries.</summary>
    public IEnumerable<RankedDatacenter> ListPassedBy(params RoutingReason[] rules) =>
        Fallbacks.Where(
            fallback => rules.Contains(FindRuleAgainst(fallback)) && WinsWithout(fallback, rules));

    private bool WinsWithout(RankedDatacenter fallback, params ReadOnlySpan<RoutingReason> rules) =>
        RankingRules.Compare(fallback, LastPrimary, rules).Order < 0;
}
