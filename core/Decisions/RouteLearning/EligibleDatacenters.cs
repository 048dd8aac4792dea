namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>The datacenters that a slot may go to, best first. The first choice, fallback, spillover, moves
/// and previews all pick from this list.</summary>
/// <remarks>The order is the router's ranking. But those that have refused the slot come after the others
/// that could run it. Last, for a job with its own <c>maxWait</c>, come those that have scaled to no workers.
/// </remarks>
public sealed class EligibleDatacenters
{
    /// <param name="taken">Datacenters that the slot must keep out of.</param>
    /// <param name="refusers">Datacenters that have refused the slot, the oldest refusal first.</param>
    public EligibleDatacenters(
        RoutingDecision decision, IReadOnlyCollection<string> taken, List<string> refusers)
    {
        Decision = decision;
        All =
        [
            .. from place in decision.Ranking
               where !taken.Contains(place.Name)
               select new Destination(place.Name, place.Candidate.IsReady, refusers.Contains(place.Name))
               {
                   IsTooSmall = place.Candidate.IsTooSmall,
                   LacksTool = place.Candidate.MissingTool is not null,
                   IsAvoided = place.IsAvoided,
               }
               into there
               orderby there.IsTooSmall, there.LacksTool, there.IsAvoided, refusers.IndexOf(there.Name)
               select there,
            .. from empty in decision.Excluded
               where decision.Request.WaitsForWorkers && !taken.Contains(empty.Datacenter)
               where empty is { Reason: ExclusionReason.Unhealthy, Health: HealthReason.NoWorker }
               orderby !decision.Request.Preferred.Contains(empty.Datacenter)
               select new Destination(empty.Datacenter, IsReady: false, refusers.Contains(empty.Datacenter)),
        ];
    }

    /// <summary>How the router has ranked them.</summary>
    public RoutingDecision Decision { get; }

    public IReadOnlyList<Destination> All { get; }

    /// <summary>Where a slot without a datacenter goes; null if none is eligible.</summary>
    public Destination? First => All.Count > 0 ? All[0] : null;

    /// <summary>The ones that are worth leaving another for. A finding or a missing tool does not count if
    /// all have it.</summary>
    public IEnumerable<Destination> ForMoves => All.Where(there =>
        there is { IsReady: true, IsTooSmall: false }
        && (!there.LacksTool || All[0].LacksTool)
        && (!there.IsAvoided || All[0].IsAvoided));

    /// <summary>The datacenters of a new job, as many as are available.</summary>
    /// <param name="named">Those with a share of a total, which no other can replace.</param>
    public IReadOnlyList<string> ChooseFirst(IEnumerable<string> named) =>
        [.. named.Union(All.Select(there => there.Name)).Take(Decision.Request.Count)];
}

/// <summary>A datacenter that a slot may go to.</summary>
public sealed record Destination(string Name, bool IsReady, bool HasRefused)
{
    /// <inheritdoc cref="DatacenterCandidate.IsTooSmall"/>
    public bool IsTooSmall { get; init; }

    public bool LacksTool { get; init; }

    /// <inheritdoc cref="RankedDatacenter.IsAvoided"/>
    public bool IsAvoided { get; init; }

    /// <summary>Whether it is likely to refuse the slot.</summary>
    public bool IsDoubtful => HasRefused || IsTooSmall;
}
