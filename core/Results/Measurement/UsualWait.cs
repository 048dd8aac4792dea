using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>How long one kind of work usually waits for the target: nine tenths of the work that succeeded
/// waited no longer.</summary>
/// <remarks>A queue that grows must not raise the usual wait, and so excuse itself. So only the first tenth
/// of a load counts, and beyond half of the load's length only the median does.</remarks>
public sealed class UsualWait(Duration lengthOfLoad)
{
    /// <summary>A wait that is only so much longer than usual is chance.</summary>
    public static readonly Duration Slack = Duration.FromMilliseconds(250);

    // Rare work counts also later, until it has so many waits. A later wait counts only if a clearly
    // shorter one follows it, which a growing queue does not have.
    private const int CountMin = 10;

    // So many buckets become one. The wait is then at most 12% too high.
    private const int Step = 16;

    private readonly long[] _counts = new long[(HistogramBuckets.Count / Step) + 1];
    private long _count;
    private long _seen;
    private Duration _lastLate;

    /// <summary>Whether such work has succeeded.</summary>
    public bool IsKnown => _count > 0;

    public Duration? Length => !IsKnown
        ? null
        : Duration.Longer(Quantile(tenths: 5), Duration.Shorter(Quantile(tenths: 9), lengthOfLoad / 2));

    /// <summary>Of all work that succeeded, also late in the load.</summary>
    public Duration Longest { get; private set; }

    /// <param name="began">Since the load began.</param>
    public void Record(Duration waited, Duration began, long count = 1)
    {
        if (waited > Longest) Longest = waited;
        if (_count == 0 || began <= lengthOfLoad / 10) Add(waited, count);
        else if (_seen < CountMin)
        {
            if (waited + Slack < _lastLate) Add(_lastLate, 1);
            _lastLate = waited;
        }
        _seen += count;
    }

    /// <summary>By how much a wait is longer than usual; zero if that can be chance.</summary>
    public static Duration Excess(Duration waited, Duration? usual) =>
        waited - (usual ?? Duration.Zero) is var excess && excess > Slack ? excess : Duration.Zero;

    private void Add(Duration waited, long count)
    {
        var nanoseconds = Math.Clamp(waited.Nanoseconds, 0, HistogramBuckets.LatencyMax);
        _counts[HistogramBuckets.IndexOf(nanoseconds) / Step] += count;
        _count += count;
    }

    private Duration Quantile(int tenths)
    {
        var at = 0;
        for (var below = _counts[0]; 10 * below < tenths * _count; below += _counts[at]) at++;
        return new Duration(HistogramBuckets.MiddleOf((at * Step) + Step - 1));
    }
}
