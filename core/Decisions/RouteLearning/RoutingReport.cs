using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A routing decision as clients get it.</summary>
/// <param name="Ranking">Primaries, then fallbacks.</param>
/// <param name="Alternatives">For every other datacenter, the rule that speaks against it.</param>
[Encoded]
public sealed partial record RoutingReport(
    [Field(1)] RoutingOutcome Outcome,
    [Field(2)] RoutingReason Reason,
    [Field(4, CountMax = RoutingReport.DatacentersMax, Codec = typeof(RoutingFields))]
    IReadOnlyList<DatacenterRoutingScore> Ranking,
    [Field(3, Max = RoutingReport.DatacentersMax)] int PrimaryCount,
    [Field(5, CountMax = RoutingReport.DatacentersMax)] IReadOnlyList<Exclusion> Excluded,
    [Field(6, CountMax = RoutingReport.DatacentersMax, Codec = typeof(RoutingFields))]
    IReadOnlyList<SpilloverDecision> Spillovers,
    [Field(7, CountMax = RoutingReport.DatacentersMax, Max = RoutingReport.TextLengthMax)]
    IReadOnlyList<string> Alternatives)
{
    /// <summary>The wait until the job starts in each datacenter of the ranking; null if unknown.</summary>
    [Field(8, CountMax = DatacentersMax, Codec = typeof(RoutingFields))]
    public IReadOnlyList<Duration?> Waits { get; init; } = [];

    /// <summary>The health signals and the prediction of each datacenter, in words.</summary>
    [Field(9, CountMax = DatacentersMax, Max = TextLengthMax)]
    public IReadOnlyList<string> Signals { get; init; } = [];

    /// <summary>For each datacenter of the ranking.</summary>
    [Field(10, CountMax = DatacentersMax)]
    public IReadOnlyList<WaitDetails> Details { get; init; } = [];

    public const int DatacentersMax = 1024;

    public const int TextLengthMax = 1024;

    public static RoutingReport Of(RoutingDecision decision) => new(
        decision.Outcome,
        decision.Reason,
        [.. decision.Ranking.Take(DatacentersMax).Select(place => place.Score)],
        Math.Min(decision.PrimaryCount, DatacentersMax),
        [.. decision.Excluded.Take(DatacentersMax)],
        [.. decision.Spillovers.Take(DatacentersMax)],
        [
            .. RoutingExplanation.Alternatives(decision).Take(DatacentersMax)
                .Select(alternative => ClippedText.Of(alternative, TextLengthMax)),
        ])
    {
        Waits =
        [
            .. decision.Ranking.Take(DatacentersMax).Select(one => decision.FindWait(one.Name)?.Start),
        ],
        Details =
        [
            .. from place in decision.Ranking.Take(DatacentersMax)
               let wait = decision.FindWait(place.Name) ?? default
               select new WaitDetails(wait.IsAtLeast, Duration.Shorter(wait.Later, CapacityLimits.WaitMax)),
        ],
        Signals = [.. RoutingExplanation.Signals(decision).Take(DatacentersMax)],
    };

    private void AfterRead(ref FieldReader reader)
    {
        if (PrimaryCount > Ranking.Count)
            reader.Fail($"{PrimaryCount} primaries of {Ranking.Count} datacenters");
    }
}

/// <summary>What else a gate knows of a wait, as in <see cref="CoreEstimate"/>.</summary>
[Encoded]
public readonly partial record struct WaitDetails(
    [Field(1)] bool IsAtLeast,
    [Field(2, Max = CapacityLimits.WaitMsMax, InMilliseconds = true)] Duration Later);
