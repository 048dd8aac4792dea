using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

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

    public static readonly Timeline Empty = new(1, 0, [], []);

    private Timeline(
        int seconds, long first, ImmutableArray<TimelineInterval> intervals,
        ImmutableArray<TimelineErrors> errorKinds) =>
        (Seconds, First, Intervals, ErrorKinds) = (seconds, first, intervals, errorKinds);

    /// <summary>Length of an interval; a power of two.</summary>
    public int Seconds { get; }

    /// <summary>Number of the first interval since 1970.</summary>
    public long First { get; }

    /// <summary>Without gaps: an interval in which nothing happened is there.</summary>
    public ImmutableArray<TimelineInterval> Intervals { get; }

    /// <summary>The errors by kind, sorted by name. Errors without a kind are in
    /// none.</summary>
    public ImmutableArray<TimelineErrors> ErrorKinds { get; }

    internal bool IsEmpty => Intervals.IsEmpty;

    /// <summary>When the first interval begins.</summary>
    public WallTime Start => new(First * Seconds * 1000);

    /// <summary>One second.</summary>
    /// <param name="second">Since 1970.</param>
    public static Timeline Of(long second, TimelineInterval interval) => new(1, second, [interval], []);

    /// <summary>Creates a timeline from its parts; false if they cannot be.</summary>
    public static bool TryCreate(
        int seconds, long first, ImmutableArray<TimelineInterval> intervals, out Timeline timeline)
    {
        timeline = Empty;
        if (seconds is < 1 or > SecondsMax || (seconds & (seconds - 1)) != 0) return false;
        if (first < 0 || first > SecondMax / seconds || intervals.Length > IntervalsMax) return false;
        if (intervals.Length > 0) timeline = new Timeline(seconds, first, intervals, []);
        return true;
    }

    /// <summary>The same with the kinds of its errors; null if they do not match its intervals.</summary>
    public Timeline? WithErrorKinds(IReadOnlyList<TimelineErrors> kinds)
    {
        if (kinds.Count == 0) return this;
        if (IsEmpty || kinds.Any(kind => kind.Counts.Length != Intervals.Length)) return null;
        for (var i = 0; i < Intervals.Length; i++)
        {
            var left = Intervals[i].Errors;
            foreach (var kind in kinds)
            {
                if (kind.Counts[i] < 0 || kind.Counts[i] > left) return null;
                left -= kind.Counts[i];
            }
        }

        return new Timeline(Seconds, First, Intervals, TimelineErrors.Sum(kinds));
    }

    /// <summary>Adds what happened in both.</summary>
    /// <param name="intervalsMax">Fewer intervals make it smaller.</param>
    public Timeline Merge(Timeline other, int intervalsMax = IntervalsMax)
    {
        if (other.Intervals.IsEmpty) return this;
        if (Intervals.IsEmpty) return other;
        var seconds = Math.Max(Seconds, other.Seconds);
        while (LastAt(seconds, this, other) - FirstAt(seconds, this, other) >= intervalsMax) seconds *= 2;
        var first = FirstAt(seconds, this, other);
        var sums = new TimelineInterval[LastAt(seconds, this, other) - first + 1];
        Array.Fill(sums, TimelineInterval.None);
        foreach (var part in (Timeline[])[this, other])
        {
            for (var i = 0; i < part.Intervals.Length; i++)
            {
                var at = part.NumberAt(seconds, i) - first;
                var offset = (part.First + i) * part.Seconds % seconds * 1000;
                sums[at] = sums[at].Plus(part.Intervals[i], offset);
            }
        }

        if (ErrorKinds.IsEmpty && other.ErrorKinds.IsEmpty)
            return new Timeline(seconds, first, [.. sums], []);
        var kinds = KindsAt(seconds, first, sums.Length).Concat(other.KindsAt(seconds, first, sums.Length));
        return new Timeline(seconds, first, [.. sums], TimelineErrors.Sum(kinds));
    }

    /// <summary>Adds up those that are near each other in time.</summary>
    internal static List<Timeline> MergeNear(IEnumerable<Timeline> all)
    {
        var sums = new List<Timeline>();
        foreach (var next in all.Where(one => !one.IsEmpty).OrderBy(one => one.Start.UnixMilliseconds))
        {
            if (sums is [.., var last] && last.Merge(next) is var sum && !sum.Blurs([last, next]))
                sums[^1] = sum;
            else sums.Add(next);
        }

        return sums;
    }

    /// <summary>Whether this sum has far longer intervals than its parts, as after a wrong clock. Scattered
    /// errors would then look like a silence.</summary>
    internal bool Blurs(IEnumerable<Timeline> parts) => Seconds > 2 * parts.Max(part => part.Seconds);

    /// <summary>Only the counts, without the kinds of errors.</summary>
    public Timeline WithoutLatencies() => Intervals.IsEmpty
        ? this
        : new Timeline(
            Seconds, First,
            [.. Intervals.Select(interval => interval with { Latency = LatencyHistogram.Empty })], []);

    /// <summary>Keeps the latencies of every n-th interval since 1970. All workers keep the same ones, so
    /// their sum is whole there.</summary>
    public Timeline WithLatenciesEvery(int intervals) => intervals == 1 || Intervals.IsEmpty
        ? this
        : new Timeline(
            Seconds, First,
            [
                .. Intervals.Select((interval, i) => (First + i) % intervals == 0
                    ? interval
                    : interval with { Latency = LatencyHistogram.Empty }),
            ],
            ErrorKinds);

    // The year 9999.
    private const long SecondMax = 253_402_300_799;

    private long NumberAt(int seconds, int index) => (First + index) / (seconds / Seconds);

    /// <summary>The kinds in the intervals of a timeline that includes this one.</summary>
    private IEnumerable<TimelineErrors> KindsAt(int seconds, long first, int length) =>
        ErrorKinds.Select(kind =>
        {
            var counts = new long[length];
            for (var i = 0; i < kind.Counts.Length; i++)
                counts[NumberAt(seconds, i) - first] += kind.Counts[i];
            return kind with { Counts = [.. counts] };
        });

    private static long FirstAt(int seconds, Timeline a, Timeline b) =>
        Math.Min(a.First / (seconds / a.Seconds), b.First / (seconds / b.Seconds));

    private static long LastAt(int seconds, Timeline a, Timeline b) => Math.Max(
        (a.First + a.Intervals.Length - 1) / (seconds / a.Seconds),
        (b.First + b.Intervals.Length - 1) / (seconds / b.Seconds));
}

/// <param name="Requests">Requests that ended in this interval, as errors or not.</param>
/// <param name="Dropped">Requests that were due and not sent.</param>
/// <param name="UserMilliseconds">The time of all users together: 10 users in a second are 10000.</param>
/// <param name="Latency">Of all responses and timeouts, in wide buckets.</param>
public sealed record TimelineInterval(
    long Requests, long Errors, long Dropped, long UserMilliseconds, LatencyHistogram Latency)
{
    public static readonly TimelineInterval None = new(0, 0, 0, 0, LatencyHistogram.Empty);

    /// <summary>Runs of a rate that began in this interval.</summary>
    public long Runs { get; init; }

    /// <summary>The part of <see cref="Runs"/> that is unfinished, or of <see cref="UserMilliseconds"/> in
    /// which users did not get on.</summary>
    public long Lost { get; init; }

    /// <summary>Iterations that began in this interval and failed.</summary>
    public long Failed { get; init; }

    /// <summary>The part of <see cref="UserMilliseconds"/> in requests that failed or took seconds.</summary>
    public long Waiting { get; init; }

    /// <summary>When the first success or event of a stream came, in milliseconds since the start of the
    /// interval. Null without one, and in the timelines of steps.</summary>
    public long? FirstAnswer { get; init; }

    /// <summary>The same for the last one.</summary>
    public long? LastAnswer { get; init; }

    /// <param name="offset">By how many milliseconds the other one begins later.</param>
    internal TimelineInterval Plus(TimelineInterval other, long offset) => new(
        Requests + other.Requests,
        Errors + other.Errors,
        Dropped + other.Dropped,
        UserMilliseconds + other.UserMilliseconds,
        Latency.Merge(other.Latency))
    {
        Runs = Runs + other.Runs,
        Lost = Lost + other.Lost,
        Failed = Failed + other.Failed,
        Waiting = Waiting + other.Waiting,
        FirstAnswer = Pick(FirstAnswer, other.FirstAnswer + offset, Math.Min),
        LastAnswer = Pick(LastAnswer, other.LastAnswer + offset, Math.Max),
    };

    private static long? Pick(long? a, long? b, Func<long, long, long> pick) =>
        a is { } one && b is { } other ? pick(one, other) : a ?? b;
}
