namespace Hyperscale.Det.Measurement;

/// <summary>Whether two series of measurements differ.</summary>
public enum SeriesVerdict : byte
{
    /// <summary>A series has too few measurements to know how much it varies.</summary>
    TooShort,

    /// <summary>They differ by no more than chance would make them.</summary>
    Alike,

    Different,
}

/// <summary>Compares the means of two series with how much each series varies within itself.</summary>
/// <remarks>A slow second is often followed by another. So each series is cut into parts of some length, and
/// the variation is that of their means.</remarks>
public static class SeriesComparison
{
    /// <summary>A shorter series does not show how much it varies.</summary>
    public const int PartsMin = 5;

    private const int PartsMax = 10;

    // Of equal runs, fewer than one comparison in 300 is beyond this.
    private const double StandardErrorsMin = 4;

    // Less is of no use to anybody, however sure it is.
    private const double ShareMin = 0.01;

    public static SeriesVerdict Compare(IReadOnlyList<double> a, IReadOnlyList<double> b)
    {
        if (a.Count < PartsMin || b.Count < PartsMin) return SeriesVerdict.TooShort;
        var (first, second) = (Spread(a), Spread(b));
        var difference = Math.Abs(first.Mean - second.Mean);
        if (difference <= ShareMin * Math.Abs(first.Mean)) return SeriesVerdict.Alike;
        var error = Math.Sqrt(first.ErrorSquared + second.ErrorSquared);
        return difference > StandardErrorsMin * error ? SeriesVerdict.Different : SeriesVerdict.Alike;
    }

    // The mean, and the square of its standard error.
    private static (double Mean, double ErrorSquared) Spread(IReadOnlyList<double> series)
    {
        var count = Math.Min(PartsMax, series.Count);
        var parts = new double[count];
        for (var i = 0; i < count; i++)
        {
            var (from, to) = (i * series.Count / count, (i + 1) * series.Count / count);
            for (var j = from; j < to; j++) parts[i] += series[j] / (to - from);
        }

        var mean = parts.Sum() / count;
        return (mean, parts.Sum(part => (part - mean) * (part - mean)) / (count - 1) / count);
    }
}
