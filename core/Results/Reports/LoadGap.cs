using System.Globalization;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>When the load of a gap was missing.</summary>
internal enum GapPlace : byte
{
    /// <summary>The timeline shows it by itself.</summary>
    Shown,

    /// <summary>In the intervals with hardly an answer.</summary>
    Silence,

    AnyTime,
}

/// <summary>A part of a workflow's plan that has no proof, with the label that explains it.</summary>
/// <param name="Millionths">Its share of the plan.</param>
internal sealed record LoadGap(int Millionths, MissingCause Cause, string Text)
{
    public const int Whole = JobLimits.MillionthsMax;

    /// <summary>Whether a threshold says that the job accepts it.</summary>
    public bool IsJudged { get; init; }

    public string Cure { get; init; } = Cures.For(Cause);

    public GapPlace Place { get; init; }

    /// <summary>The iterations, or milliseconds of users, that the highest stages lack. Null if only the
    /// timeline tells that.</summary>
    public long? AtPeak { get; init; }

    /// <summary>How many times its share of the highest stages exceeds that of the whole plan; null unless
    /// <see cref="Millionths"/> is that share.</summary>
    public decimal? PeakFactor { get; init; }

    public bool IsOfPeak => PeakFactor is not null;

    /// <summary>Rounded up, so that a tolerance of 0% tolerates nothing.</summary>
    public static int Share(Int128 part, Int128 all) =>
        part <= 0 || all <= 0 ? 0 : (int)Int128.Min(Whole, ((part * Whole) + all - 1) / all);

    /// <inheritdoc cref="Share(Int128, Int128)"/>
    public static int ShareOf(decimal part, decimal all) =>
        part <= 0 || all <= 0 ? 0 : (int)Math.Ceiling(Math.Min(part, all) / all * Whole);

    public static string Percent(int millionths) => millionths < 1000
        ? "less than 0.1%"
        : string.Create(CultureInfo.InvariantCulture, $"{millionths / 10_000m:0.#}%");

    /// <summary>With all its digits if rounding would hide on which side of a limit it is.</summary>
    public static string Percent(int millionths, int limit)
    {
        var rounded = (millionths + 500) / 1000 * 1000;
        return millionths < 1000 || (rounded > limit) == (millionths > limit)
            ? Percent(millionths)
            : string.Create(CultureInfo.InvariantCulture, $"{millionths / 10_000m:0.####}%");
    }
}
