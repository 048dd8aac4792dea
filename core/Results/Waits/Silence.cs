using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Waits;

/// <summary>The time in which a workflow had open requests, and none succeeded.</summary>
/// <remarks>It is read from the timeline of all workers together, so their number does not matter. It lies
/// between the last answer of an interval and the first of a later one, so one within an interval is missed.
/// </remarks>
public sealed class Silence
{
    private readonly long _limit;
    private readonly long[] _lost;

    // In milliseconds. The age is that of the current silence.
    private long _age;
    private long _length;

    public Silence(Timeline timeline, Duration limit)
    {
        (_limit, _lost) = (limit.Milliseconds, new long[timeline.Intervals.Length]);
        foreach (var (index, interval) in timeline.Intervals.Index())
            _lost[index] = Pass(interval, timeline.Seconds * 1000L);
    }

    /// <summary>How many silences went beyond the limit.</summary>
    public int Count { get; private set; }

    /// <summary>Of all these together.</summary>
    public Duration Length => Duration.FromMilliseconds(_length);

    /// <summary>For each interval, the milliseconds that users waited beyond the limit. Those who think
    /// meanwhile lose nothing.</summary>
    public IReadOnlyList<long> Lost => _lost;

    private long Pass(TimelineInterval interval, long length)
    {
        if (interval is not { FirstAnswer: { } before, LastAnswer: { } last })
        {
            // Without the times of its answers, only an interval without a success is silent.
            if (interval.Requests == interval.Errors) return Grow(length, interval.Waiting);
            _age = 0;
            return 0;
        }

        var (after, quiet) = (length - last, before + length - last);
        var waiting = Math.Min(interval.Waiting, Scale(interval.UserMilliseconds, quiet, length));
        var lost = Grow(before, Scale(waiting, before, quiet));
        _age = 0;
        return lost + Grow(after, Scale(waiting, after, quiet));
    }

    // While no request is open, a silence neither grows nor ends.
    private long Grow(long time, long waiting)
    {
        var open = Math.Min(time, waiting);
        var beyond = Math.Min(open, _age + open - _limit);
        if (beyond > 0 && _age <= _limit) (Count, _length) = (Count + 1, _length + _age);
        if (beyond > 0) _length += open;
        _age += open;
        return beyond > 0 ? Scale(waiting, beyond, open) : 0;
    }

    private static long Scale(long value, long part, long all) => (long)((Int128)value * part / all);
}
