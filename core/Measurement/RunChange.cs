namespace Hyperscale.Det.Measurement;

/// <summary>How a metric has changed from one run to another. Later values outweigh earlier
/// ones.</summary>
public enum ChangeVerdict : byte
{
    /// <summary>A run has too few measurements.</summary>
    Unknown,

    WithinNoise,
    Better,

    /// <summary>Worse by more than noise, but not by more than the tolerance.</summary>
    Tolerated,

    Worse,
}

/// <summary>A metric of one run.</summary>
/// <param name="Whole">Of the whole run; null if it is unknown.</param>
/// <param name="Series">Of each of its intervals.</param>
public sealed record RunMetric(decimal? Whole, IReadOnlyList<double> Series);

/// <summary>Decides whether a run is worse than an earlier one: by more than a share, and by more than
/// noise.</summary>
public static class RunChange
{
    /// <param name="tolerance">A share of the earlier value: 0.1 is 10%.</param>
    public static ChangeVerdict Of(RunMetric before, RunMetric after, bool isMoreBetter, decimal tolerance)
    {
        var noise = SeriesComparison.Compare(before.Series, after.Series);
        if (noise == SeriesVerdict.TooShort || before.Whole is not { } was || after.Whole is not { } now)
            return ChangeVerdict.Unknown;
        // Intervals can rise while the whole run falls, if one run had a short peak. Then nothing is sure.
        var direction = Math.Sign(after.Series.Sum() / after.Series.Count
            - (before.Series.Sum() / before.Series.Count));
        if (noise == SeriesVerdict.Alike || direction != Math.Sign(now - was))
            return ChangeVerdict.WithinNoise;
        if (now > was == isMoreBetter) return ChangeVerdict.Better;
        return Math.Abs(now - was) > tolerance * was ? ChangeVerdict.Worse : ChangeVerdict.Tolerated;
    }

    /// <summary>The verdict on a whole run: that of the metric that did worst.</summary>
    public static ChangeVerdict Worst(IEnumerable<ChangeVerdict> metrics) =>
        metrics.DefaultIfEmpty(ChangeVerdict.Unknown).Max();

    /// <summary>Whether a run with this verdict fails. Like a threshold, it must not pass without
    /// numbers.</summary>
    public static bool Fails(ChangeVerdict run) => run is ChangeVerdict.Worse or ChangeVerdict.Unknown;
}
