using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>How long a virtual user waits before its next iteration, so that an iteration that does less
/// takes no less time.</summary>
public sealed class IterationPace
{
    /// <summary>A rare step is no reason to wait, so users pause only after so many runs without a
    /// request.</summary>
    private const int EmptyRunsMax = 100;

    /// <summary>A step that can never be sent must not keep a processor busy.</summary>
    public static readonly Duration AfterUnsent = Duration.FromMilliseconds(100);

    private static readonly Duration IdleMax = Duration.FromSeconds(1);
    private static readonly Duration Unknown = Duration.FromSeconds(1);

    private Int128 _nanoseconds;
    private long _runs;

    /// <summary>The least time of an iteration that has failed, so that a target that fails fast gets no more
    /// load: the average of the iterations that succeeded.</summary>
    /// <param name="hasMissedSteps">Until an iteration has succeeded, nobody knows how long they
    /// take.</param>
    public Duration LeastOfFailed(bool hasMissedSteps) =>
        _runs > 0 ? new Duration((long)(_nanoseconds / _runs))
        : hasMissedSteps ? Unknown
        : Duration.Zero;

    /// <summary>The pause after so many runs in a row whose steps were all skipped; null for none.</summary>
    public static Duration? AfterEmptyRuns(long count) => count == 0 || count % EmptyRunsMax != 0
        ? null
        : Duration.Shorter(Duration.FromMilliseconds(1L << (int)Math.Min(count / EmptyRunsMax, 20)), IdleMax);

    public void Succeeded(Duration took) =>
        (_nanoseconds, _runs) = (_nanoseconds + took.Nanoseconds, _runs + 1);
}
