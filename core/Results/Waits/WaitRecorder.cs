using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Waits;

/// <summary>A time of a load, counted from its start.</summary>
/// <param name="PeakLevel">As in <see cref="WaitStats"/>.</param>
public readonly record struct LoadSpan(Duration From, Duration To, long PeakLevel = 0);

/// <summary>Records <see cref="WaitStats"/>. Times count from the start of the load.</summary>
/// <param name="counted">The times in which users can stall; empty for a rate.</param>
public sealed class WaitRecorder(IReadOnlyList<LoadSpan> counted)
{
    private readonly SortedMap<string, List<Kind>> _steps = [];

    /// <summary>A user has waited for the target.</summary>
    public void Record(string step, Phase? phase, Duration from, Duration to, long users = 1)
    {
        if (to - from <= WaitStats.StallMin) return;
        foreach (var span in counted)
        {
            var ageAtEnd = Duration.Shorter(to, span.To) - from;
            if (to <= span.From || ageAtEnd <= WaitStats.StallMin) continue;
            var kind = FindOrAdd(step, phase, span.PeakLevel);
            kind.AgesAtEnd.Record(ageAtEnd.Nanoseconds, users);
            var ageAtStart = span.From - from;
            if (ageAtStart > WaitStats.StallMin) kind.AgesAtStart.Record(ageAtStart.Nanoseconds, users);
        }
    }

    /// <summary>A wait was cut off, so it has no latency.</summary>
    public void RecordOpen(string step, Phase? phase, Duration age) =>
        FindOrAdd(step, phase, peakLevel: 0).Open.Record(age.Nanoseconds);

    public IReadOnlyList<WaitStats> ToStats() => WaitStats.Merge([],
    [
        .. _steps.Values.SelectMany(kinds => kinds).Select(kind => kind.Key with
        {
            AgesAtEnd = kind.AgesAtEnd.ToHistogram(),
            AgesAtStart = kind.AgesAtStart.ToHistogram(),
            Open = kind.Open.ToHistogram(),
        }),
    ]);

    private Kind FindOrAdd(string step, Phase? phase, long peakLevel)
    {
        // A script can have any number of names. Those of groups have a limit of their own.
        if (_steps.Count > JobLimits.StepsMax && phase != Phase.Run && !_steps.ContainsKey(step)) step = "";
        if (!_steps.TryGetValue(step, out var kinds)) _steps[step] = kinds = [];
        foreach (var kind in kinds)
            if (kind.Key.Phase == phase && kind.Key.PeakLevel == peakLevel) return kind;
        kinds.Add(new Kind(new WaitStats(step, phase, peakLevel), new(), new(), new()));
        return kinds[^1];
    }

    private sealed record Kind(
        WaitStats Key, HistogramRecorder AgesAtEnd, HistogramRecorder AgesAtStart, HistogramRecorder Open);
}
