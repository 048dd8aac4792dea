using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>What only our own generator knows of its requests: where their time went, and what went over the
/// network.</summary>
/// <param name="Requests">How many requests these numbers are about. In a sum, it tells whether some came
/// from a load tool.</param>
/// <param name="Connections">New ones.</param>
/// <param name="Phases">Those that were measured, in their order.</param>
/// <param name="Statuses">Of all responses whose head came, in rising order.</param>
[Encoded]
public sealed partial record TrafficStats(
    [Field(1, Max = JobLimits.CountMax)] long Requests,
    [Field(2, Max = JobLimits.CountMax)] long Connections,
    [Field(3, Max = JobLimits.BytesReceivedMax)] long BytesSent,
    [Field(4, CountMax = TrafficStats.PhasesMax)] IReadOnlyList<PhaseStats> Phases,
    [Field(5, CountMax = TrafficStats.StatusesMax)] IReadOnlyList<StatusCount> Statuses)
{
    public const int PhasesMax = (int)Phase.BetweenEvents + 1;

    /// <summary>The highest statuses beyond these are summed as <see cref="StatusCount.Other"/>.</summary>
    public const int StatusesMax = 32;

    /// <summary>Requests that were sent a second time, because the server had not taken them. Each counts as
    /// one request.</summary>
    [Field(6, Max = JobLimits.CountMax)]
    public long Resent { get; init; }

    /// <summary>Times over several requests.</summary>
    [Field(7, CountMax = PhasesMax)]
    public IReadOnlyList<PhaseStats> Spans { get; init; } = [];

    /// <summary>Redirects in place of the response that the job wants, as to a login page.</summary>
    [Field(8, Max = JobLimits.CountMax)]
    public long UnexpectedRedirects { get; init; }

    /// <summary>Empty if it was not measured.</summary>
    public LatencyHistogram Of(Phase phase) => (phase < Phase.Run ? Phases : Spans)
        .FirstOrDefault(one => one.Phase == phase)?.Lengths ?? LatencyHistogram.Empty;

    /// <summary>Exact, in any order; null if both are.</summary>
    public static TrafficStats? Merge(TrafficStats? a, TrafficStats? b) => a is null || b is null
        ? a ?? b
        : new TrafficStats(
            a.Requests + b.Requests,
            a.Connections + b.Connections,
            a.BytesSent + Math.Min(b.BytesSent, long.MaxValue - a.BytesSent),
            Merged(PhaseNames.All, a, b),
            StatusCount.Sum(a.Statuses.Concat(b.Statuses)))
        {
            Resent = a.Resent + b.Resent,
            UnexpectedRedirects = a.UnexpectedRedirects + b.UnexpectedRedirects,
            Spans = Merged(PhaseNames.Spans, a, b),
        };

    internal TrafficStats Coarser(int times) =>
        this with { Phases = Coarser(Phases, times), Spans = Coarser(Spans, times) };

    private static List<PhaseStats> Coarser(IEnumerable<PhaseStats> phases, int times) =>
        [.. phases.Select(one => one with { Lengths = one.Lengths.Coarser(times) })];

    private static List<PhaseStats> Merged(IEnumerable<Phase> phases, TrafficStats a, TrafficStats b) =>
    [
        .. phases.Select(phase => new PhaseStats(phase, a.Of(phase).Merge(b.Of(phase))))
            .Where(one => one.Lengths.Count > 0),
    ];

    private void AfterRead(ref FieldReader reader)
    {
        // Sums over a whole job must fit 64 bits.
        if (Phases.Concat(Spans).Any(one => one.Lengths.Count > JobLimits.CountMax)
            || Statuses.Sum(one => one.Count) > JobLimits.CountMax)
            reader.Fail("phases or statuses have too large counts");
    }
}

[Encoded]
public sealed partial record PhaseStats(
    [Field(1)] Phase Phase, [Field(2, Presence.Optional)] LatencyHistogram Lengths);

/// <summary>How many responses had a status.</summary>
[Encoded]
public sealed partial record StatusCount(
    [Field(1, Max = StatusCount.Other)] int Status, [Field(2, Min = 1, Max = JobLimits.CountMax)] long Count)
{
    /// <summary>Stands for the statuses that a list has no room for.</summary>
    public const int Other = JobLimits.StatusCodeMax + 1;

    /// <summary>Status 304 only says that a cached page is still good.</summary>
    public static bool IsRedirect(int status) => status is >= 300 and < 400 and not 304;

    /// <summary>In rising order. The lowest statuses stay, so the order of merging does not matter.</summary>
    public static IReadOnlyList<StatusCount> Sum(IEnumerable<StatusCount> counts)
    {
        var sums = new SortedMap<int, long>();
        foreach (var (status, count) in counts) sums[status] = sums.GetValueOrDefault(status) + count;
        List<StatusCount> all = [.. sums.Select(sum => new StatusCount(sum.Key, sum.Value))];
        const int kept = TrafficStats.StatusesMax - 1;
        if (all.Count <= kept) return all;
        return [.. all.Take(kept), new StatusCount(Other, all.Skip(kept).Sum(one => one.Count))];
    }
}
