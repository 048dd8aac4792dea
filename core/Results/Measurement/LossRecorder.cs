using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Records when load was lost. That shows only later, so it can add to any interval of the past.
/// </summary>
/// <remarks>Times count since <paramref name="began"/>, and earlier ones count as that.</remarks>
public sealed class LossRecorder(WallTime began)
{
    private (long Lost, long Failed)[] _intervals = new (long, long)[Timeline.IntervalsMax];
    private int _count;
    private int _seconds = 1;

    private long Milliseconds => _seconds * 1000L;

    private long First => began.UnixMilliseconds / Milliseconds;

    /// <summary>An iteration that began then has failed.</summary>
    public void Fail(Duration at) => Add(WallOf(at), lost: 0, failed: 1);

    /// <summary>A user did not get on in this time.</summary>
    public void LoseTime(Duration from, Duration until)
    {
        for (long at = WallOf(from), end = WallOf(until), next; at < end; at = next)
        {
            next = Math.Min(end, ((at / Milliseconds) + 1) * Milliseconds);
            Add(at, next - at, failed: 0);
        }
    }

    public LossRecorder Copy() =>
        new(began) { _intervals = [.. _intervals], _count = _count, _seconds = _seconds };

    /// <summary>Is to be merged with the timeline of the same load.</summary>
    public Timeline ToTimeline()
    {
        var intervals = _intervals.Take(_count)
            .Select(one => TimelineInterval.None with { Lost = one.Lost, Failed = one.Failed });
        Invariant.Holds(Timeline.TryCreate(_seconds, First, [.. intervals], out var timeline));
        return timeline;
    }

    private long WallOf(Duration at) => began.UnixMilliseconds + Math.Max(0, at.Milliseconds);

    private void Add(long wall, long lost, long failed)
    {
        while ((wall / Milliseconds) - First >= Timeline.IntervalsMax) Widen();
        var index = (int)((wall / Milliseconds) - First);
        _count = Math.Max(_count, index + 1);
        _intervals[index] = (_intervals[index].Lost + lost, _intervals[index].Failed + failed);
    }

    private void Widen()
    {
        var (narrow, first, length) = (_intervals[.._count], First, Milliseconds);
        (_intervals, _count, _seconds) = (new (long, long)[Timeline.IntervalsMax], 0, _seconds * 2);
        foreach (var (index, one) in narrow.Index()) Add((first + index) * length, one.Lost, one.Failed);
    }
}
