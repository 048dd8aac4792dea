using Hyperscale.Det.Capacity;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Routing;

/// <summary>A routing decision as clients get it, with all parts of every score.</summary>
/// <param name="Ranking">Primaries, then fallbacks.</param>
/// <param name="Alternatives">For every other datacenter, what would have made it a primary.</param>
public sealed record RoutingReport(
    RoutingOutcome Outcome,
    RoutingReason Reason,
    IReadOnlyList<DatacenterRoutingScore> Ranking,
    int PrimaryCount,
    IReadOnlyList<Exclusion> Excluded,
    IReadOnlyList<SpilloverDecision> Spillovers,
    IReadOnlyList<string> Alternatives)
{
    /// <summary>The wait for cores in each datacenter of the ranking; null if unknown.</summary>
    public IReadOnlyList<Duration?> Waits { get; init; } = [];

    /// <summary>The health signals and the prediction of each datacenter, in words.</summary>
    public IReadOnlyList<string> Signals { get; init; } = [];

    public const int DatacentersMax = 1024;

    public const int TextLengthMax = 1024;

    public static RoutingReport Of(RoutingDecision decision) => new(
        decision.Outcome,
        decision.Reason,
        [.. decision.Ranking.Take(DatacentersMax)],
        Math.Min(decision.PrimaryCount, DatacentersMax),
        [.. decision.Excluded.Take(DatacentersMax)],
        [.. decision.Spillovers.Take(DatacentersMax)],
        [
            .. RoutingExplanation.Alternatives(decision).Take(DatacentersMax)
                .Select(alternative => ClippedText.Of(alternative.Text, TextLengthMax)),
        ])
    {
        Waits =
        [
            .. decision.Ranking.Take(DatacentersMax).Select(score => WaitIn(decision, score.Datacenter)),
        ],
        Signals = [.. RoutingExplanation.Signals(decision).Take(DatacentersMax)],
    };

    private static Duration? WaitIn(RoutingDecision decision, string datacenter)
    {
        var capacity = decision.View.Datacenters.First(there => there.Name.Text == datacenter).Capacity;
        return capacity.AvailableCores >= decision.Request.CoresRequired
            ? Duration.Zero
            : capacity.EstimatedWait;
    }
}
