using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>How long one kind of work usually waits for the target: the median of the work that succeeded.
/// </summary>
/// <remarks>Only the first third of a load counts. A queue that grows would otherwise raise the usual wait,
/// and excuse itself.</remarks>
public sealed class UsualWait
{
    /// <summary>A wait that is only so much longer than usual is chance.</summary>
    public static readonly Duration Slack = Duration.FromMilliseconds(250);

    // Rare work counts also later, until it has so many waits.
    private const int CountMin = 5;

    // So many buckets become one. The median is then at most 12% too high.
    private const int Step = 16;

    private readonly long[] _counts = new long[(HistogramBuckets.Count / Step) + 1];
    private long _count;

    /// <summary>Null if no such work has succeeded.</summary>
    public Duration? Median
    {
        get
        {
            if (_count == 0) return null;
            var at = 0;
            for (var below = _counts[0]; 2 * below <= _count; below += _counts[at]) at++;
            return new Duration(HistogramBuckets.MiddleOf((at * Step) + Step - 1));
        }
    }

    /// <param name="began">Since the load began.</param>
    public void Record(Duration waited, Duration began, Duration lengthOfLoad)
    {
        if (_count >= CountMin && began > lengthOfLoad / 3) return;
        var nanoseconds = Math.Clamp(waited.Nanoseconds, 0, HistogramBuckets.LatencyMax);
        _counts[HistogramBuckets.IndexOf(nanoseconds) / Step]++;
        _count++;
    }

    /// <summary>By how much a wait is longer than usual; zero if that can be chance.</summary>
    public static Duration Excess(Duration waited, Duration? usual) =>
        waited - (usual ?? Duration.Zero) is var excess && excess > Slack ? excess : Duration.Zero;
}
