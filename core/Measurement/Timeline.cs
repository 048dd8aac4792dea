using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Measurement;

/// <summary>What happened when: equal intervals of time, each with its counts and latencies.</summary>
/// <remarks>Intervals begin at multiples of their length since 1970. So timelines of different workers,
/// workflows and attempts add up, in any order, and show what the target got at that time. An interval lasts
/// 1, 2, 4 or more seconds, so that there are at most <see cref="IntervalsMax"/>.</remarks>
[Fingerprinted]
public sealed partial class Timeline
{
    public const int IntervalsMax = 300;

    /// <summary>Longest interval, for decoding: about 6 days.</summary>
    public const int SecondsMax = 1 << 19;

    public static readonly Timeline Empty = new(1, 0, []);

    private Timeline(int seconds, long first, ImmutableArray<TimelineInterval> intervals) =>
        (Seconds, First, Intervals) = (seconds, first, intervals);

    /// <summary>Length of an interval; a power of two.</summary>
    public int Seconds { get; }

    /// <summary>Number of the first interval since 1970.</summary>
    public long First { get; }

    /// <summary>Without gaps: an interval in which nothing happened is there.</summary>
    public ImmutableArray<TimelineInterval> Intervals { get; }

    internal bool IsEmpty => Intervals.IsEmpty;

    /// <summary>When the first interval begins.</summary>
    public WallTime Start => new(First * Seconds * 1000);

    /// <summary>One second.</summary>
    /// <param name="second">Since 1970.</param>
    public static Timeline Of(long second, TimelineInterval interval) => new(1, second, [interval]);

    /// <summary>Creates a timeline from its parts; false if they cannot be.</summary>
    public static bool TryCreate(
        int seconds, long first, ImmutableArray<TimelineInterval> intervals, out Timeline timeline)
    {
        timeline = Empty;
        if (seconds is < 1 or > SecondsMax || (seconds & (seconds - 1)) != 0) return false;
        if (first < 0 || first > SecondMax / seconds || intervals.Length > IntervalsMax) return false;
        if (intervals.Length > 0) timeline = new Timeline(seconds, first, intervals);
        return true;
    }

    /// <summary>Adds what happened in both.</summary>
    public Timeline Merge(Timeline other)
    {
        if (other.Intervals.IsEmpty) return this;
        if (Intervals.IsEmpty) return other;
        var seconds = Math.Max(Seconds, other.Seconds);
        while (LastAt(seconds, this, other) - FirstAt(seconds, this, other) >= IntervalsMax) seconds *= 2;
        var first = FirstAt(seconds, this, other);
        var sums = new TimelineInterval[LastAt(seconds, this, other) - first + 1];
        Array.Fill(sums, TimelineInterval.None);
        foreach (var part in (Timeline[])[this, other])
        {
            for (var i = 0; i < part.Intervals.Length; i++)
            {
                var at = (part.First + i) / (seconds / part.Seconds) - first;
                sums[at] = sums[at].Plus(part.Intervals[i]);
            }
        }

        return new Timeline(seconds, first, [.. sums]);
    }

    /// <summary>Only the counts.</summary>
    public Timeline WithoutLatencies() => Intervals.IsEmpty
        ? this
        : new Timeline(
            Seconds, First,
            [.. Intervals.Select(interval => interval with { Latency = LatencyHistogram.Empty })]);

    // The year 9999.
    private const long SecondMax = 253_402_300_799;

    private static long FirstAt(int seconds, Timeline a, Timeline b) =>
        Math.Min(a.First / (seconds / a.Seconds), b.First / (seconds / b.Seconds));

    private static long LastAt(int seconds, Timeline a, Timeline b) => Math.Max(
        (a.First + a.Intervals.Length - 1) / (seconds / a.Seconds),
        (b.First + b.Intervals.Length - 1) / (seconds / b.Seconds));
}

/// <param name="Requests">Requests that ended in this interval, as errors or not.</param>
/// <param name="Dropped">Requests that were due and not sent.</param>
/// <param name="UserMilliseconds">The time of all users together: 10 users in a second are 10000.</param>
/// <param name="Latency">Of all answers and timeouts, in wide buckets.</param>
public sealed record TimelineInterval(
    long Requests, long Errors, long Dropped, long UserMilliseconds, LatencyHistogram Latency)
{
    public static readonly TimelineInterval None = new(0, 0, 0, 0, LatencyHistogram.Empty);

    internal TimelineInterval Plus(TimelineInterval other) => new(
        Requests + other.Requests,
        Errors + other.Errors,
        Dropped + other.Dropped,
        UserMilliseconds + other.UserMilliseconds,
        Latency.Merge(other.Latency));
}
