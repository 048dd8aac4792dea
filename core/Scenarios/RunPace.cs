using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>How long a virtual user waits before its next run, so that a run that does less takes no less
/// time.</summary>
public sealed class RunPace
{
    /// <summary>A rare step is no reason to wait, so users pause only after so many runs without a
    /// request.</summary>
    private const int EmptyRunsMax = 100;

    private static readonly Duration IdleMax = Duration.FromSeconds(1);

    private Int128 _nanoseconds;
    private long _runs;

    /// <summary>The average time of the runs that succeeded. A run that fails takes at least as long, so a
    /// target that fails fast gets no more load.</summary>
    public Duration Usual => _runs == 0 ? Duration.Zero : new Duration((long)(_nanoseconds / _runs));

    /// <summary>The pause after so many runs in a row whose steps were all skipped; null for none.</summary>
    public static Duration? AfterEmptyRuns(long count) => count == 0 || count % EmptyRunsMax != 0
        ? null
        : Duration.Shorter(Duration.FromMilliseconds(1L << (int)Math.Min(count / EmptyRunsMax, 20)), IdleMax);

    public void Succeeded(Duration took) =>
        (_nanoseconds, _runs) = (_nanoseconds + took.Nanoseconds, _runs + 1);
}
