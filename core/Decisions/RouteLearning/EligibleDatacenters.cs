using Hyperscale.Det.Decisions.CapacitySpillover;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>The datacenters that a slot may go to, best first. The first choice, fallback, spillover, moves
/// and previews all pick from this list.</summary>
/// <remarks>The order is the router's ranking. But those that are not ready come later, then those where the
/// job's target fails, then those that have refused the slot, and then those without the workers for it.
/// Last, for a job with its own <c>maxWait</c>, come those that have scaled to no workers.</remarks>
public sealed class EligibleDatacenters
{
    /// <param name="taken">Datacenters that the slot must keep out of.</param>
    /// <param name="refusers">Datacenters that have refused the slot, the oldest refusal first.</param>
    /// <param name="isTooSmall">Whether a datacenter lacks the workers for one of the workflows.</param>
    public EligibleDatacenters(
        RoutingDecision decision, IReadOnlyCollection<string> taken, List<string> refusers,
        Func<string, bool> isTooSmall)
    {
        Decision = decision;
        All =
        [
            .. from score in decision.Ranking
               let name = score.Datacenter
               where !taken.Contains(name)
               let seen = decision.View.Datacenters.First(one => one.Name.Text == name)
               select new Destination(
                   name, score.Bucket, seen.IsReady, refusers.Contains(name), isTooSmall(name))
               {
                   IsShunned = seen.IsShunnedBy(decision.Request),
               }
               into there
               orderby there.IsTooSmall, refusers.IndexOf(there.Name), there.IsShunned, !there.IsReady
               select there,
            .. from empty in decision.Excluded
               where decision.Request.WaitsForWorkers && !taken.Contains(empty.Datacenter)
               where empty is { Reason: ExclusionReason.Unhealthy, Health: HealthReason.NoWorker }
               orderby !decision.Request.Preferred.Contains(empty.Datacenter)
               select new Destination(
                   empty.Datacenter, DatacenterHealth.Unhealthy, IsReady: false,
                   refusers.Contains(empty.Datacenter), IsTooSmall: false),
        ];
    }

    /// <summary>How the router has ranked them.</summary>
    public RoutingDecision Decision { get; }

    public IReadOnlyList<Destination> All { get; }

    /// <summary>Where a slot without a datacenter goes; null if none is eligible.</summary>
    public Destination? First => All.Count > 0 ? All[0] : null;

    /// <summary>The ones that are worth leaving another for: ready, large enough, and neither degraded nor
    /// shunned unless the first is too.</summary>
    public IEnumerable<Destination> ForMoves => All.Where(there =>
        there is { IsReady: true, IsTooSmall: false } && (!there.IsDegraded || All[0].IsDegraded)
        && (!there.IsShunned || All[0].IsShunned));

    /// <summary>The datacenters of a new job, as many as are available.</summary>
    /// <param name="named">Those with a share of a total, which no other can replace.</param>
    public IReadOnlyList<string> ChooseFirst(IEnumerable<string> named) =>
        [.. named.Union(All.Select(there => there.Name)).Take(Decision.Request.Count)];
}

/// <summary>A datacenter that a slot may go to.</summary>
public sealed record Destination(
    string Name, DatacenterHealth Health, bool IsReady, bool HasRefused, bool IsTooSmall)
{
    /// <inheritdoc cref="DatacenterCandidate.IsShunnedBy"/>
    public bool IsShunned { get; init; }

    public bool IsDegraded => Health >= DatacenterHealth.Degraded;

    /// <summary>Whether it is likely to refuse the slot.</summary>
    public bool IsDoubtful => HasRefused || IsTooSmall;
}
