using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Previews;

/// <summary>Requests by step and busy users, over the time of one workflow.</summary>
internal sealed class LoadSeries
{
    private const int SlicesMax = 3600;

    // In seconds. People read such lengths easily.
    private static readonly ImmutableArray<long> RoundLengths =
        [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 43_200, 86_400, 432_000];

    private readonly long _slice;
    private readonly double[][] _requests;
    private readonly double[] _userNanoseconds;
    private long _count;

    /// <param name="duration">What comes later counts at its end.</param>
    public LoadSeries(int steps, Duration duration)
    {
        _slice = RoundLength(duration, SlicesMax, 1);
        _userNanoseconds = new double[Count(duration, _slice)];
        _requests = [.. Enumerable.Range(0, steps).Select(_ => new double[_userNanoseconds.Length])];
    }

    /// <summary>The highest mean of the users over a short time.</summary>
    public double UsersMax => _userNanoseconds.Max() / _slice;

    /// <summary>For how many a request stands, on average.</summary>
    public double MeanWeight => _count == 0 ? 1 : _requests.Sum(step => step.Sum()) / _count;

    public bool HasRequestsOf(int step) => _requests[step].Any(count => count > 0);

    public void AddRequest(int step, Duration at, double weight)
    {
        _requests[step][SliceOf(at.Nanoseconds)] += weight;
        _count++;
    }

    public void AddUsers(double users, Duration from, Duration to)
    {
        var end = Math.Min(to.Nanoseconds, _slice * _userNanoseconds.Length);
        for (long at = from.Nanoseconds, next; at < end; at = next)
        {
            next = Math.Min(end, ((at / _slice) + 1) * _slice);
            _userNanoseconds[SliceOf(at)] += users * (next - at);
        }
    }

    /// <summary>The time up to an end, in a few intervals of a round length.</summary>
    public List<PreviewInterval> Intervals(Duration end, int countMax)
    {
        var length = RoundLength(end, countMax, _slice);
        var (count, slices) = (Count(end, length), (int)(length / _slice));
        return [.. Enumerable.Range(0, count).Select(Interval)];

        PreviewInterval Interval(int i)
        {
            var range = (i * slices)..(i == count - 1 ? _userNanoseconds.Length : (i + 1) * slices);
            var (from, to) = (i * length, Math.Min((i + 1) * length, end.Nanoseconds));
            return new PreviewInterval(
                new Duration(from), new Duration(to),
                [.. _requests.Select(step => (long)Math.Round(step[range].Sum()))],
                (long)Math.Round(_userNanoseconds[range].Sum() / Math.Max(1, to - from)));
        }
    }

    private static int Count(Duration time, long length) =>
        (int)((Math.Max(1, time.Nanoseconds) - 1) / length) + 1;

    private static long RoundLength(Duration time, int countMax, long unit) => RoundLengths
        .Select(seconds => Duration.FromSeconds(seconds).Nanoseconds)
        .FirstOrDefault(length => length % unit == 0 && Count(time, length) <= countMax, time.Nanoseconds);

    private int SliceOf(long at) => (int)Math.Min(at / _slice, _userNanoseconds.Length - 1);
}
