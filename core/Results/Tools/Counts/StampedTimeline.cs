using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>Records a timeline from events that carry their time and come in any order.</summary>
/// <remarks>Times are milliseconds since 1970. Each second has a recorder of its own, which never
/// gets beyond it.</remarks>
internal sealed class StampedTimeline(int intervalsMax)
{
    private const int OpenSecondsMax = 16;

    private readonly SortedMap<long, Second> _open = [];
    private Timeline _closed = Timeline.Empty;

    /// <param name="kind">Null if the kinds of errors are not wanted.</param>
    public void Request(long at, bool isError, string? kind, long? nanoseconds)
    {
        if (kind is null) SecondOf(at).Recorder.Request(0, isError, nanoseconds);
        else SecondOf(at).Recorder.Fail(0, kind, nanoseconds);
    }

    public void Answer(long at) => SecondOf(at).Recorder.Answer(at % 1000 * 1_000_000);

    public void Drop(long at, long count) => SecondOf(at).Recorder.Drop(0, count);

    public void Run(long at) => SecondOf(at).Recorder.Run(0);

    public void Users(long from, long until, long users)
    {
        while (from < until)
        {
            var end = Math.Min(until, ((from / 1000) + 1) * 1000);
            SecondOf(from).UserMilliseconds += users * (end - from);
            from = end;
        }
    }

    public Timeline ToTimeline()
    {
        foreach (var (number, second) in _open)
        {
            var users = TimelineInterval.None with { UserMilliseconds = second.UserMilliseconds };
            _closed = _closed.Merge(
                second.Recorder.ToTimeline(0).Merge(Timeline.Of(number, users)), intervalsMax);
        }

        _open.Clear();
        return _closed;
    }

    private Second SecondOf(long at)
    {
        var number = at / 1000;
        if (_open.TryGetValue(number, out var second)) return second;
        if (_open.Count >= OpenSecondsMax) ToTimeline();
        return _open[number] = new Second(new TimelineRecorder(new WallTime(number * 1000)));
    }

    private sealed record Second(TimelineRecorder Recorder)
    {
        public long UserMilliseconds { get; set; }
    }
}
