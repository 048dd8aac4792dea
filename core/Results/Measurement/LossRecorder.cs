using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Records when load was lost. That shows only later, so it can add to any interval of the past.
/// </summary>
/// <remarks>Times count since <paramref name="began"/>, and earlier ones count as that.</remarks>
public sealed class LossRecorder(WallTime began)
{
    private Counts[] _intervals = new Counts[Timeline.IntervalsMax];
    private int _count;
    private int _seconds = 1;

    private long Milliseconds => _seconds * 1000L;

    private long First => began.UnixMilliseconds / Milliseconds;

    /// <summary>An iteration that began then has failed.</summary>
    public void Fail(Duration at) => Add(WallOf(at), new Counts(Lost: 0, Failed: 1, Waiting: 0));

    /// <summary>A user did not get on in this time.</summary>
    public void LoseTime(Duration from, Duration until) => Spread(from, until, lost: 1, waiting: 0);

    /// <inheritdoc cref="TimelineInterval.Waiting"/>
    public void Wait(Duration from, Duration until, long users = 1) => Spread(from, until, lost: 0, users);

    public LossRecorder Copy() =>
        new(began) { _intervals = [.. _intervals], _count = _count, _seconds = _seconds };

    /// <summary>Is to be merged with the timeline of the same load.</summary>
    public Timeline ToTimeline()
    {
        var intervals = _intervals.Take(_count).Select(one =>
            TimelineInterval.None with { Lost = one.Lost, Failed = one.Failed, Waiting = one.Waiting });
        Invariant.Holds(Timeline.TryCreate(_seconds, First, [.. intervals], out var timeline));
        return timeline;
    }

    private long WallOf(Duration at) => began.UnixMilliseconds + Math.Max(0, at.Milliseconds);

    private void Spread(Duration from, Duration until, long lost, long waiting)
    {
        for (long at = WallOf(from), end = WallOf(until), next; at < end; at = next)
        {
            next = Math.Min(end, ((at / Milliseconds) + 1) * Milliseconds);
            Add(at, new Counts(lost * (next - at), Failed: 0, waiting * (next - at)));
        }
    }

    private void Add(long wall, Counts more)
    {
        while ((wall / Milliseconds) - First >= Timeline.IntervalsMax) Widen();
        var index = (int)((wall / Milliseconds) - First);
        _count = Math.Max(_count, index + 1);
        var (lost, failed, waiting) = _intervals[index];
        _intervals[index] = new Counts(lost + more.Lost, failed + more.Failed, waiting + more.Waiting);
    }

    private void Widen()
    {
        var (narrow, first, length) = (_intervals[.._count], First, Milliseconds);
        (_intervals, _count, _seconds) = (new Counts[Timeline.IntervalsMax], 0, _seconds * 2);
        foreach (var (index, one) in narrow.Index()) Add((first + index) * length, one);
    }

    private readonly record struct Counts(long Lost, long Failed, long Waiting);
}
