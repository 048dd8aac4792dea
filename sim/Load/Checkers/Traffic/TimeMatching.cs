using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Sim.Load.Checkers.Traffic;

/// <summary>How long something can have taken.</summary>
/// <param name="IsSure">Whether the report must have it.</param>
/// <param name="Of">Names it in a failure.</param>
internal readonly record struct TimeWindow(Duration Least, Duration Most, bool IsSure, object Of);

/// <summary>Compares a histogram, which does not say whose times it has, with the times that requests can
/// have had.</summary>
internal static class TimeMatching
{
    /// <summary>Null if each time has a window of its own, and each sure window has a time.</summary>
    /// <remarks>If both hold apart, one matching gives both (Mendelsohn and Dulmage).</remarks>
    public static string? Mismatch(LatencyHistogram histogram, List<TimeWindow> windows)
    {
        List<Duration> times =
        [
            .. histogram.Buckets.SelectMany(bucket => Enumerable.Repeat(
                new Duration(HistogramBuckets.MiddleOf(bucket.Index)), (int)bucket.Count)),
        ];
        var (_, missed) = Match(times, windows.FindAll(window => window.IsSure));
        var (spare, _) = Match(times, windows);
        if (missed is null && spare is null) return null;
        return string.Join("; ", new[]
        {
            missed is { } window ? $"{window.Of} took {window.Least} to {window.Most}, which the report lacks"
                : null,
            spare is { } time ? $"the report has {time}, which no request took" : null,
        }.OfType<string>());
    }

    // Each time takes the window that ends first. Returns the first time and the first window that are left.
    private static (Duration? Time, TimeWindow? Window) Match(List<Duration> times, List<TimeWindow> windows)
    {
        var coming = new Queue<TimeWindow>(windows.OrderBy(window => window.Least));
        var open = new PriorityQueue<TimeWindow, Duration>();
        var (spare, missed) = ((Duration?)null, (TimeWindow?)null);
        foreach (var time in times)
        {
            // The middle of a bucket is within 0.4% of its times.
            var error = (time / 250) + new Duration(1);
            while (coming.TryPeek(out var next) && next.Least <= time + error)
                open.Enqueue(coming.Dequeue(), next.Most);
            while (open.TryPeek(out var over, out var most) && most < time - error)
            {
                missed ??= over;
                open.Dequeue();
            }

            if (!open.TryDequeue(out _, out _)) spare ??= time;
        }

        if (open.TryPeek(out var left, out _) || coming.TryPeek(out left)) missed ??= left;
        return (spare, missed);
    }
}
