using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Records a <see cref="Timeline"/> while it happens.</summary>
/// <remarks>Times are nanoseconds since <paramref name="began"/>. What is told late counts in the current
/// second.</remarks>
/// <param name="began">When the load began.</param>
public sealed class TimelineRecorder(WallTime began, int intervalsMax = Timeline.IntervalsMax)
{
    /// <summary>So many latency buckets become one. Quantiles are then within 6%.</summary>
    private const int LatencyStep = 16;

    private readonly long[] _latencies = new long[(HistogramBuckets.Count / LatencyStep) + 1];
    private readonly SortedMap<string, long> _errorKinds = [];
    private Timeline _past = Timeline.Empty;
    private long _second = began.UnixMilliseconds / 1000;
    private long _secondEnds = (1000 - (began.UnixMilliseconds % 1000)) * 1_000_000;
    private long _requests;
    private long _errors;
    private long _dropped;
    private long _runs;
    private long _firstAnswer = long.MaxValue;
    private long _lastAnswer = long.MinValue;
    private long _min = long.MaxValue;
    private long _max;

    // Users, since when there are so many, and the time of all users in the current second.
    private long _users;
    private long _usersSince;
    private Int128 _userNanoseconds;

    /// <summary>A request has ended.</summary>
    /// <param name="latency">In nanoseconds; null if it had no response.</param>
    public void Request(long at, bool isError, long? latency)
    {
        MoveTo(at);
        _requests++;
        if (isError) _errors++;
        if (latency is not { } measured) return;
        var nanoseconds = Math.Clamp(measured, 0, HistogramBuckets.LatencyMax);
        _latencies[HistogramBuckets.IndexOf(nanoseconds) / LatencyStep]++;
        _min = Math.Min(_min, nanoseconds);
        _max = Math.Max(_max, nanoseconds);
    }

    /// <summary>A request has ended with an error of this kind.</summary>
    /// <param name="kind">At most <see cref="TimelineErrors.KindLengthMax"/> characters.</param>
    /// <param name="latency">In nanoseconds; null if it had no response.</param>
    public void Fail(long at, string kind, long? latency)
    {
        Request(at, isError: true, latency);
        _errorKinds[kind] = _errorKinds.GetValueOrDefault(kind) + 1;
    }

    /// <summary>Requests were due and not sent.</summary>
    public void Drop(long at, long requests)
    {
        MoveTo(at);
        _dropped += requests;
    }

    /// <summary>Runs of a rate have begun.</summary>
    public void Run(long at, long runs = 1)
    {
        MoveTo(at);
        _runs += runs;
    }

    /// <summary>A request has succeeded, or an event of a stream has come.</summary>
    public void Answer(long at)
    {
        MoveTo(at);
        _firstAnswer = Math.Min(_firstAnswer, at);
        _lastAnswer = Math.Max(_lastAnswer, at);
    }

    /// <summary>From now on there are so many users.</summary>
    public void Users(long at, long users)
    {
        MoveTo(at);
        CountUsersUntil(at);
        _users = users;
    }

    /// <summary>Everything that was recorded so far.</summary>
    public Timeline ToTimeline(long at)
    {
        MoveTo(at);
        CountUsersUntil(at);
        return _past.Merge(Current(), intervalsMax);
    }

    private void MoveTo(long at)
    {
        while (at >= _secondEnds)
        {
            CountUsersUntil(_secondEnds);
            _past = _past.Merge(Current(), intervalsMax);
            (_requests, _errors, _dropped, _runs, _userNanoseconds) = (0, 0, 0, 0, 0);
            (_firstAnswer, _lastAnswer) = (long.MaxValue, long.MinValue);
            (_min, _max) = (long.MaxValue, 0);
            Array.Clear(_latencies);
            _errorKinds.Clear();
            _second++;
            _secondEnds += 1_000_000_000;
        }
    }

    private void CountUsersUntil(long at)
    {
        if (at <= _usersSince) return;
        _userNanoseconds += (Int128)_users * (at - _usersSince);
        _usersSince = at;
    }

    private Timeline Current()
    {
        var users = (long)(_userNanoseconds / 1_000_000);
        var counts = new TimelineInterval(_requests, _errors, _dropped, users, Latency()) { Runs = _runs };
        if (_firstAnswer <= _lastAnswer)
            counts = counts with { FirstAnswer = InSecond(_firstAnswer), LastAnswer = InSecond(_lastAnswer) };
        var second = Timeline.Of(_second, counts);
        return _errorKinds.Count == 0
            ? second
            : second.WithErrorKinds([.. _errorKinds.Select(k => new TimelineErrors(k.Key, [k.Value]))])!;
    }

    private long InSecond(long at) => Math.Max(0, at - (_secondEnds - 1_000_000_000)) / 1_000_000;

    private LatencyHistogram Latency()
    {
        if (_min > _max) return LatencyHistogram.Empty;
        // The extremes stay exact, so the outer buckets must not be beyond them.
        var (least, most) = (HistogramBuckets.IndexOf(_min), HistogramBuckets.IndexOf(_max));
        var buckets = ImmutableArray.CreateBuilder<HistogramBucket>();
        for (var i = least / LatencyStep; i <= most / LatencyStep; i++)
        {
            var middle = Math.Clamp((i * LatencyStep) + (LatencyStep / 2), least, most);
            if (_latencies[i] > 0) buckets.Add(new HistogramBucket(middle, _latencies[i]));
        }

        var isWhole = LatencyHistogram.TryCreate(
            buckets.DrainToImmutable(), new Duration(_min), new Duration(_max), out var histogram);
        Invariant.Holds(isWhole);
        return histogram;
    }
}
