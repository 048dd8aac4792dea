using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Waits;

/// <summary>Counts each <see cref="Backlog"/> from the iterations and waits that end, so it needs no timer.
/// Times count from the start of the load.</summary>
/// <param name="spans">The times with a constant rate, in their order.</param>
/// <param name="duration">The length of the load.</param>
public sealed class BacklogRecorder(IReadOnlyList<LoadSpan> spans, Duration duration)
{
    private readonly Half[] _halves = [.. spans.SelectMany(Split)];

    // The halves before this one are over.
    private int _current;
    private Duration _latestBegan;
    private Duration? _fastest;

    /// <summary>An iteration has ended or was cut off.</summary>
    public void RecordIteration(Duration began, Duration ended, bool isCompleted)
    {
        MoveTo(ended);
        if (began > _latestBegan) _latestBegan = began;
        if (isCompleted) _fastest = Duration.Shorter(_fastest ?? duration, ended - began);
        for (var i = Math.Min(_current, _halves.Length - 1); i >= 0 && began < _halves[i].To; i--)
        {
            var half = _halves[i];
            if (began < half.From) continue;
            half.Begun++;
            if (ended < half.To) continue;
            half.Open++;
            if (began < half.LatestBegan) half.Overtaken++;
        }
    }

    /// <summary>An iteration has waited for one response, or in one polling loop.</summary>
    public void RecordWait(Duration from, Duration to)
    {
        MoveTo(to);
        for (var i = _current - 1; i >= 0 && from < _halves[i].From; i--)
            if (to >= _halves[i].To) _halves[i].Stuck++;
    }

    /// <summary>A tool has cut off iterations of its only span, and does not tell when they began. Both
    /// halves have begun equally many.</summary>
    public void RecordUndated(long count)
    {
        if (_halves is not [var first, var second]) return;
        var early = Math.Clamp((second.Begun + count - first.Begun) / 2, 0, count);
        first.Open += early;
        second.Open += count - early;
        second.Overtaken += 2 * early;
        second.Begun += count;
    }

    /// <summary>The spans that the load has run through.</summary>
    public IReadOnlyList<Backlog> ToStats(Duration reached) =>
    [
        .. from pair in _halves.Chunk(2).Reverse()
           let first = pair[0]
           let second = pair[1]
           where second.To <= reached
           // One that is stuck was not overtaken by chance, and neither was its like in the second half.
           let overtaken = Math.Max(0, first.Overtaken + second.Overtaken - (2 * second.Stuck))
           select new Backlog(
               duration - second.To, second.To - first.From, first.Begun + second.Begun,
               first.Open + first.Stuck, second.Open + second.Stuck, overtaken, _fastest),
    ];

    private static Half[] Split(LoadSpan span)
    {
        var middle = span.From + ((span.To - span.From) / 2);
        return [new(span.From, middle), new(middle, span.To)];
    }

    private void MoveTo(Duration now)
    {
        for (; _current < _halves.Length && _halves[_current].To <= now; _current++)
            _halves[_current].LatestBegan = _latestBegan;
    }

    private sealed record Half(Duration From, Duration To)
    {
        /// <summary>The latest start of the iterations that had ended by the end of this half.</summary>
        public Duration LatestBegan { get; set; }

        public long Begun { get; set; }

        public long Open { get; set; }

        /// <summary>Older iterations that spent the whole half in one wait.</summary>
        public long Stuck { get; set; }

        public long Overtaken { get; set; }
    }
}
