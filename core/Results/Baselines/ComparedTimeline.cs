using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>What a comparison takes from a timeline. All workflows, steps and stages of a job share
/// one.</summary>
internal sealed class ComparedTimeline(TimelineJson? timeline)
{
    /// <summary>The first and the last interval are mostly cut off.</summary>
    public const int CutOff = 1;

    private readonly List<RunInterval> _whole =
    [
        .. (timeline?.Intervals ?? []).Skip(CutOff).SkipLast(CutOff)
            .Select(one => new RunInterval(one.Requests, one.Errors, (double?)one.P50Ms, (double?)one.P95Ms)),
    ];

    public bool IsLongEnough => _whole.Count >= BaselineNoise.IntervalsMin;

    public double Seconds => timeline is null ? 0 : timeline.Intervals.Count * (double)timeline.Seconds;

    /// <summary>Null if the run is too short to show it.</summary>
    public BaselineNoise? Noise =>
        field ??= IsLongEnough ? BaselineNoise.Of(_whole, timeline!.Seconds) : null;

    /// <summary>Null if a run is too short to be compared.</summary>
    public BaselineChange? ChangeSince(ComparedTimeline before, decimal tolerance, int comparisons) =>
        before.Noise is { } noise && IsLongEnough
            ? new BaselineChange(noise, (double)tolerance, Seconds, comparisons)
            : null;

    /// <summary>Requests a second; null without a whole interval.</summary>
    public decimal? Throughput => _whole.Count > 0
        ? decimal.Round(_whole.Average(one => (decimal)one.Requests) / timeline!.Seconds, 1)
        : null;
}
