using System.Globalization;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The thresholds of a result in words.</summary>
internal static class ThresholdLines
{
    private const int DecimalsMax = 6;

    public static ShownLine Of(ThresholdJson threshold, string measured)
    {
        var origin = threshold.IsDefault ? "default; " : "";
        var value = $"{origin}measured {measured}{Where(threshold)}";
        var text = $"threshold {Verdict(threshold)}: {threshold.Described()} ({value})";
        return new ShownLine(text, Verdict(threshold));
    }

    /// <summary>Follows the value of a threshold on each step.</summary>
    public static string Where(ThresholdJson threshold) =>
        threshold.WorstStep is { } step ? $" in '{step}'" : "";

    /// <summary>With the limit on missing load, which looks like a threshold while it holds.</summary>
    public static IEnumerable<ThresholdJson> ListAll(ReportJson report) =>
        report.MissingLoadLimit is { } limit ? report.Thresholds.Append(limit) : report.Thresholds;

    public static string Verdict(ThresholdJson threshold) =>
        threshold.IsUnknown ? NumbersText.Unknown : threshold.Passed ? "ok" : "crossed";

    /// <summary>All that do not hold, and some of the others.</summary>
    public static List<ThresholdJson> Chosen(ReportJson report, int passedMax, LeftOut leftOut)
    {
        // The baseline's own lines say which of its conditions hold.
        List<ThresholdJson> all =
            [.. ListAll(report).Where(one => !Holds(one) || report.Baseline is null || !IsOfBaseline(one))];
        return leftOut.Keep(
            all, all.Count(one => !Holds(one)) + passedMax, "passed threshold", one => !Holds(one));
    }

    /// <summary>The value with its unit. It has as many decimals as it needs to stay on its side of the
    /// limit.</summary>
    public static string Measured(ThresholdJson threshold)
    {
        if (threshold.Value is not { } value) return Figures.Exact(null);
        var text = threshold.Text.Trim();
        var metric = text.Split('<', '>')[0].TrimEnd();
        var unit = metric.EndsWith("Ms", StringComparison.Ordinal) ? " ms" : metric == "rate" ? "/s" : "";
        // A share is 0 or 1 only if it is exactly so.
        List<decimal> marks = [0, 1];
        if (decimal.TryParse(text.Split('<', '>', '=')[^1], CultureInfo.InvariantCulture, out var limit))
            marks.Add(limit);
        var decimals = unit == "" && Math.Abs(value) < 1 ? 4 : 2;
        while (decimals < DecimalsMax && marks.Exists(Misleads)) decimals++;
        return Figures.Exact(Rounded()) + unit;

        // The tables round in the same way.
        decimal Rounded() => decimal.Round(value, decimals, MidpointRounding.AwayFromZero);

        bool Misleads(decimal mark) => Rounded().CompareTo(mark) != value.CompareTo(mark);
    }

    private static bool Holds(ThresholdJson threshold) => threshold is { Passed: true, IsUnknown: false };

    private static bool IsOfBaseline(ThresholdJson threshold) =>
        threshold.Text.Contains("the baseline", StringComparison.Ordinal);
}
