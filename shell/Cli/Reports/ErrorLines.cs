using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The errors and dropped requests of a result, by kind.</summary>
internal static class ErrorLines
{
    /// <summary>Room for the words that count the kinds that do not fit.</summary>
    private const int RestLength = 20;

    /// <summary>Null without errors. The most frequent kinds come first, and the others are counted.
    /// </summary>
    public static string? Errors(NumbersJson totals, int width) => totals.Errors == 0
        ? null
        : WithKinds(
            $"errors: {Figures.Count(totals.Errors)}", totals.Errors,
            totals.ErrorKinds.Where(kind => !IsUnsent(kind)), width);

    /// <summary>Null if every request was sent.</summary>
    public static string? Dropped(NumbersJson totals)
    {
        if (totals.Dropped == 0) return null;
        var limits = totals.ErrorKinds.Where(IsUnsent).Select(kind => $"; {Counted(kind)}");
        return $"dropped: {Figures.Count(totals.Dropped)} (requests that were never sent"
            + $"{string.Concat(limits)})";
    }

    /// <summary>A line for each group of steps that are not load and had errors.</summary>
    public static IEnumerable<string> Apart(ReportJson report, int width) =>
        from part in report.Apart ?? []
        where part.ErrorKinds.Count > 0
        select WithKinds(NonLoadLines.Of(part), part.Steps.Sum(step => step.Errors), part.ErrorKinds, width);

    private static string WithKinds(string start, long errors, IEnumerable<ErrorKindJson> kinds, int width)
    {
        List<ErrorKindJson> all = [.. kinds.OrderByDescending(kind => kind.Count)];
        if (all is []) return start;
        if (all is [var only] && only.Count == errors) return $"{start} ({only.Kind})";
        var line = $"{start} ({Counted(all[0])}";
        for (var i = 1; i < all.Count; i++)
        {
            var longer = $"{line}, {Counted(all[i])}";
            if (longer.Length + (i == all.Count - 1 ? 1 : RestLength) > width)
                return $"{line}, and {Figures.Counted(all.Count - i, "more kind")})";
            line = longer;
        }

        return $"{line})";
    }

    private static string Counted(ErrorKindJson kind) => $"{Figures.Count(kind.Count)} x {kind.Kind}";

    private static bool IsUnsent(ErrorKindJson kind) =>
        kind.Kind.StartsWith(RequestErrors.NotSent, StringComparison.Ordinal);
}
