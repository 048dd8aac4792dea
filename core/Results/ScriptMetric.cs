using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>The values that a script of a load tool has added to one of its own counters or trends.</summary>
/// <param name="Thousandths">Their sum.</param>
/// <param name="Values">A value of 1 is a millisecond here.</param>
[Encoded]
public sealed partial record ScriptMetric(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Min = -ScriptMetric.SumMax, Max = ScriptMetric.SumMax)] long Thousandths,
    [Field(3, Presence.Optional)] LatencyHistogram Values)
{
    /// <summary>Of one workflow.</summary>
    public const int CountMax = 64;

    public const long SumMax = long.MaxValue / 2;

    /// <summary>Whether <see cref="Values"/> has its nearest limit in place of a value that was negative or
    /// too large.</summary>
    [Field(4)]
    public bool IsClamped { get; init; }

    /// <summary>Whether the sum has stopped at its limit.</summary>
    public bool IsSumClamped => Math.Abs(Thousandths) == SumMax;

    /// <summary>Adds the metrics with the same name. They keep their order.</summary>
    /// <remarks>Those beyond <see cref="CountMax"/> are summed as <c>other</c>.</remarks>
    public static IReadOnlyList<ScriptMetric> Merge(
        IReadOnlyList<ScriptMetric> a, IReadOnlyList<ScriptMetric> b) =>
        NamedSums.Of(a, b, one => one.Name, Sum, CountMax, one => one with { Name = NamedSums.Other });

    private static ScriptMetric Sum(ScriptMetric a, ScriptMetric b) => a with
    {
        // A sum that has lost a part must not come back into range.
        Thousandths = a.IsSumClamped || b.IsSumClamped
            ? SumMax
            : Math.Clamp(a.Thousandths + b.Thousandths, -SumMax, SumMax),
        Values = a.Values.Merge(b.Values),
        IsClamped = a.IsClamped || b.IsClamped,
    };

    // Sums over a whole job must fit 64 bits.
    private void AfterRead(ref FieldReader reader)
    {
        if (Values.Count > JobLimits.CountMax) reader.Fail("a metric has too many values");
    }
}
