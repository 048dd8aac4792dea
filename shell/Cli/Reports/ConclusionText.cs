using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How an ended job went, in words.</summary>
internal static class ConclusionText
{
    public const string TestTarget = "this was the built-in test target, so set --target to yours";

    /// <summary>The share of errors. It is 0% only without errors, and 100% only without successes.</summary>
    public static string ErrorShare(long errors, long requests) =>
        requests == 0 ? Figures.None : ErrorPercent.Describe(errors, requests);

    public static void Draw(ReportJson report, CliContext context)
    {
        if (Of(report) is { } line) Screen.Line(line, context);
    }

    /// <summary>The last line of a result: the verdict, and the fact that matters most. Null for a job that
    /// has not ended.</summary>
    public static ShownLine? Of(ReportJson report)
    {
        if (report.Conclusion is not { } conclusion) return null;
        var origin = report.IsRepeat ? " (this is the earlier job's result)"
            : report.IsTestTarget ? " (built-in test target; set --target to yours)"
            : "";
        // Load that was not sent is no error of the target, but the result is not clean either.
        var flaws = ResultTroubles.List(report).Count + (report.Caveats?.Count ?? 0);
        var tint = ConclusionJson.Describe(conclusion, flaws);
        return new ShownLine($"conclusion: {ConclusionJson.Of(report)!.Text}{origin}", tint);
    }

    /// <summary>The report's notes, and the facts that neither the conclusion nor another line has.</summary>
    public static IEnumerable<string> ListNotes(ReportJson report)
    {
        var line = Of(report)?.Text ?? "";
        var missing = MissingLoadNews.List(report).Select(one => one.Text);
        var refusals = ResultTroubles.FindRefusals(report) is { } refused
            ? ConclusionJson.Describe(refused, report)
            : null;
        return report.Notes.Concat(missing.Append(refusals)
            .OfType<string>().Where(text => !line.Contains(text, StringComparison.Ordinal)));
    }

    /// <summary>The worst lack of load; null if there is none to speak of.</summary>
    public static string? Missing(ReportJson report)
    {
        var all = MissingLoadNews.List(report);
        if (all is not [var first, ..]) return null;
        return all.Count == 1 ? first.Text : $"{first.Text}, and {Figures.Count(all.Count - 1)} more";
    }
}
