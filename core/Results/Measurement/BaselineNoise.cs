namespace Hyperscale.Det.Results.Measurement;

/// <summary>One whole interval of a run's timeline.</summary>
/// <param name="P50Ms">Null without latencies, as is the next one.</param>
public readonly record struct RunInterval(long Requests, long Errors, double? P50Ms, double? P95Ms = null);

/// <summary>How much a baseline's ups and downs make two equal runs differ.</summary>
/// <remarks>A slow second is often followed by another, so the run is cut into parts of some length. Each
/// part is compared with its two neighbours: the rise of a ramp or a stage is no noise.</remarks>
/// <param name="Latency">Standard error of the difference in latency, as a share.</param>
/// <param name="Throughput">The same in requests a second.</param>
/// <param name="OneInterval">How much one interval more or less can change the requests a second. Intervals
/// begin with the clock's seconds, and not with the load.</param>
/// <param name="ErrorsInBurst">How many errors count as one; at least 1.</param>
public sealed record BaselineNoise(
    double Latency, double Throughput, double OneInterval, double ErrorsInBurst, bool HasErrors)
{
    /// <summary>A run with fewer whole intervals does not show how much it varies.</summary>
    public const int IntervalsMin = 5;

    private const int PartsMax = 10;

    // From the median distance between a part and the middle of its neighbours to the parts' deviation.
    private const double DeviationOfMedian = 1.21;

    /// <param name="intervals">At least <see cref="IntervalsMin"/>.</param>
    /// <param name="seconds">Length of an interval.</param>
    public static BaselineNoise Of(IReadOnlyList<RunInterval> intervals, int seconds) => new(
        // A slow second moves both. One alone can jump between a fast and a slow step.
        Math.Min(ShareOf(intervals, one => one.P50Ms), ShareOf(intervals, one => one.P95Ms ?? one.P50Ms)),
        ErrorOf([.. intervals.Select(one => (double)one.Requests / seconds)], isShare: false),
        (double)intervals.Max(one => one.Requests) / seconds / intervals.Count,
        BurstOf([.. Parts(intervals).Select(part => (part.Sum(Requests), part.Sum(Errors)))]),
        intervals.Any(one => one.Errors > 0));

    private static double Requests(RunInterval interval) => interval.Requests;

    private static double Errors(RunInterval interval) => interval.Errors;

    private static double ShareOf(IReadOnlyList<RunInterval> intervals, Func<RunInterval, double?> latency) =>
        ErrorOf([.. intervals.Select(latency).OfType<double>().Where(ms => ms > 0)], isShare: true);

    // The median ignores the few parts in which a stage ends.
    private static double ErrorOf(IReadOnlyList<double> series, bool isShare)
    {
        List<double> means = [.. Parts(series).Select(part => part.Average())];
        if (means.Count < 3) return 0;
        List<double> distances =
        [
            .. from i in Enumerable.Range(1, means.Count - 2)
               let middle = (means[i - 1] + means[i + 1]) / 2
               let distance = Math.Abs(means[i] - middle) / (isShare ? middle : 1)
               orderby distance
               select distance,
        ];
        return DeviationOfMedian * distances[distances.Count / 2] * Math.Sqrt(2.0 / means.Count);
    }

    // Pearson's dispersion: 1 if each request fails by itself.
    private static double BurstOf(List<(double Requests, double Errors)> parts)
    {
        parts.RemoveAll(part => part.Requests == 0);
        var rate = parts.Sum(part => part.Errors) / Math.Max(1, parts.Sum(part => part.Requests));
        if (parts.Count < 2 || rate is 0 or 1) return 1;
        var sum = (from part in parts
                   let surplus = part.Errors - (rate * part.Requests)
                   select surplus * surplus / (part.Requests * rate * (1 - rate))).Sum();
        return Math.Max(1, sum / (parts.Count - 1));
    }

    private static IEnumerable<List<T>> Parts<T>(IReadOnlyList<T> series)
    {
        var count = Math.Min(PartsMax, series.Count);
        for (var i = 0; i < count; i++)
            yield return [.. series.Take((i + 1) * series.Count / count).Skip(i * series.Count / count)];
    }
}
