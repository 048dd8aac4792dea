using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>Why the generators did not test a load.</summary>
public enum GeneratorTrouble : byte
{
    /// <summary>A guard killed a load process.</summary>
    Killed,

    /// <summary>A workflow ended early, because it had used all its unique rows.</summary>
    OutOfRows,

    Dropped,
    Late,
}

/// <summary>Percentiles of how late the generators were.</summary>
public readonly record struct GeneratorLag(Duration P50, Duration P95, Duration P99, Duration Max);

/// <summary>What a search needs of a job's result, and the rule that tells a limit of the target from one of
/// the generators.</summary>
/// <param name="Crossed">The thresholds that do not hold.</param>
public sealed record TrialResult(
    JobConclusion Conclusion, long Requests, long Dropped, IReadOnlyList<ThresholdVerdict> Crossed)
{
    // A few drops at the end of a load are usual, and hardly lower it.
    private const int DroppedPercentMax = 1;

    public bool IsKilled { get; init; }

    public bool IsOutOfRows { get; init; }

    /// <summary>Failed requests of users' setups. No threshold sees them, but such a user makes no
    /// load.</summary>
    public long SetupErrors { get; init; }

    /// <summary>Whether a datacenter did not complete, so that the target got less than the load.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether iterations took so long that the later steps got less than the load.</summary>
    public bool IsCutShort { get; init; }

    /// <summary>Whether iterations failed or were unfinished so often that the later steps got less than the
    /// load.</summary>
    public bool HasFailedRuns { get; init; }

    public Duration LatencyP50 { get; init; }

    public GeneratorLag Lag { get; init; }

    public LoadVerdict Verdict => Conclusion == JobConclusion.Cancelled ? LoadVerdict.Cancelled
        : Trouble is not null ? LoadVerdict.GeneratorLimit
        : HasFailedSetups || HasFailedRuns || Measured.Any() ? LoadVerdict.Crossed
        : Conclusion == JobConclusion.ThresholdCrossed ? LoadVerdict.Undecided
        : Conclusion == JobConclusion.Failed || IsPartial ? LoadVerdict.Failed
        : Conclusion == JobConclusion.Inconclusive || IsCutShort ? LoadVerdict.Undecided
        : LoadVerdict.Held;

    /// <summary>Null if the generators did their part.</summary>
    public GeneratorTrouble? Trouble => IsKilled ? GeneratorTrouble.Killed
        : Conclusion is JobConclusion.Failed or JobConclusion.Cancelled ? null
        : IsSwamped ? GeneratorTrouble.Late
        : HasFailedSetups || HasFailedRuns ? null
        // A slow target also causes drops, because it keeps all connections busy.
        : Requests > 0 && Measured.Any(verdict => !IsAboutDrops(verdict) && !IsDueToLag(verdict)) ? null
        : IsOutOfRows ? GeneratorTrouble.OutOfRows
        : HasDropped ? GeneratorTrouble.Dropped
        : Crossed.Any(IsDueToLag) ? GeneratorTrouble.Late
        : null;

    // A job fails if no user gets through its setup. If it made load, it has failed for another reason.
    private bool HasFailedSetups => SetupErrors > 0 && (Conclusion != JobConclusion.Failed || Requests == 0);

    // A threshold that measured nothing fails a job, but says nothing about the target.
    private IEnumerable<ThresholdVerdict> Measured => Crossed.Where(
        verdict => Conclusion == JobConclusion.ThresholdCrossed && verdict.MeasuredMillionths is not null);

    private bool HasDropped => (Int128)Dropped * 100 > ((Int128)Requests + Dropped) * DroppedPercentMax
        || (Dropped > 0 && Crossed.Any(IsAboutDrops));

    // Users of a generator that is late most of the time send less than they would, and drop nothing.
    private bool IsSwamped => Lag.P50 > Duration.Longer(GeneratorDelay.Rare, LatencyP50 / 10);

    private static bool IsAboutDrops(ThresholdVerdict verdict) =>
        verdict.Threshold.Metric is ThresholdMetric.Dropped or ThresholdMetric.DropRate;

    private bool IsDueToLag(ThresholdVerdict verdict) =>
        GeneratorDelay.CanExplain(LagOf(verdict.Threshold), verdict);

    // A report has only some percentiles of the lag. The next lower one never blames the generators wrongly.
    private Duration? LagOf(Threshold threshold) => threshold switch
    {
        { Metric: ThresholdMetric.MaxMs } => Lag.Max,
        { Metric: ThresholdMetric.P99Ms } or { PerMillion: >= 990_000 } => Lag.P99,
        { Metric: ThresholdMetric.P95Ms } or { PerMillion: >= 950_000 } => Lag.P95,
        { Metric: ThresholdMetric.P50Ms or ThresholdMetric.AvgMs } or { PerMillion: >= 500_000 } => Lag.P50,
        _ => null,
    };
}
