using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Waits;

/// <summary>The long and the open waits of one kind. Latencies do not tell which part of a wait lay within
/// the planned load, and they lack the waits that never ended.</summary>
/// <param name="Step">Empty if the waits belong to no step.</param>
/// <param name="Phase">Null for whole requests.</param>
/// <param name="PeakLevel">0 if the counted time is the whole load. Otherwise it is the highest stages that
/// the attempt had left, and this is their level.</param>
[Encoded]
public sealed partial record WaitStats(
    [Field(1, Max = JobLimits.NameLengthMax)] string Step,
    [Field(2)] Phase? Phase,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax)] long PeakLevel = 0)
{
    public const int CountMax = 1024;

    /// <summary>A shorter wait never stalls a user, so it is not recorded.</summary>
    public static readonly Duration StallMin = Duration.FromSeconds(2);

    /// <summary>The age of each long wait when it ended, or when the counted time did.</summary>
    [Field(4)]
    public LatencyHistogram AgesAtEnd { get; init; } = LatencyHistogram.Empty;

    /// <summary>The ages of the waits that were already long when the counted time began.</summary>
    [Field(5)]
    public LatencyHistogram AgesAtStart { get; init; } = LatencyHistogram.Empty;

    /// <summary>The ages of the waits that were cut off, long or not.</summary>
    [Field(6)]
    public LatencyHistogram Open { get; init; } = LatencyHistogram.Empty;

    /// <summary>Whether they are whole passes through a group, which is a part of an iteration.</summary>
    internal bool IsOfGroup => Phase == Jobs.Phase.Run && Step != "";

    /// <summary>Exact, in any order. Too many kinds lose their steps and their peaks.</summary>
    public static IReadOnlyList<WaitStats> Merge(IReadOnlyList<WaitStats> a, IReadOnlyList<WaitStats> b)
    {
        if (b.Count == 0) return a;
        var sums = Sum(a.Concat(b));
        return sums.Count <= CountMax
            ? sums
            : Sum(sums.Where(one => one.PeakLevel == 0).Select(one => one with { Step = "" }));
    }

    /// <summary>Adds up the milliseconds of the counted time in which waits were older than a limit.
    /// </summary>
    public long SumBeyond(Duration limit) =>
        Math.Max(0, AgesAtEnd.MillisecondsBeyond(limit) - AgesAtStart.MillisecondsBeyond(limit));

    internal WaitStats Coarser(int times) => this with
    {
        AgesAtEnd = AgesAtEnd.Coarser(times),
        AgesAtStart = AgesAtStart.Coarser(times),
        Open = Open.Coarser(times),
    };

    internal long Count => AgesAtEnd.Count + AgesAtStart.Count + Open.Count;

    private static List<WaitStats> Sum(IEnumerable<WaitStats> all) =>
    [
        .. all.OrderBy(one => one.Step, StringComparer.Ordinal).ThenBy(one => (int?)one.Phase ?? -1)
            .ThenBy(one => one.PeakLevel)
            .GroupBy(one => (one.Step, one.Phase, one.PeakLevel))
            .Select(same => same.Aggregate((sum, one) => sum with
            {
                AgesAtEnd = sum.AgesAtEnd.Merge(one.AgesAtEnd),
                AgesAtStart = sum.AgesAtStart.Merge(one.AgesAtStart),
                Open = sum.Open.Merge(one.Open),
            })),
    ];

    private void AfterRead(ref FieldReader reader)
    {
        if ((Int128)AgesAtEnd.Count + AgesAtStart.Count + Open.Count > JobLimits.CountMax)
            reader.Fail("there are too many waits");
    }
}
