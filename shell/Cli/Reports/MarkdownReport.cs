using System.Text;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>A short summary of a result, for a pull request.</summary>
/// <remarks>Users and targets choose many of its texts. So each text is escaped, or stands in a block of
/// code.</remarks>
internal static class MarkdownReport
{
    private const int Width = 120;

    private static readonly DigestLimits Limits = new(
        StepsMax: 20, PassedThresholdsMax: 20, FailedChecksMax: 5, MetricsMax: 10, SamplesMax: 3,
        DifferencesMax: 10);

    public static string Write(StatusJson status)
    {
        var report = EndedReport.Of(status);
        var digest = new ResultDigest(status, JobPlan.Of(status), Limits, Width);
        var conclusion = ConclusionText.Of(report);
        var words = ConclusionJson.Of(report)?.Words ?? "";
        string?[] blocks =
        [
            $"## Load test {Escaped(report.Name)}: {words}",
            Bullets(
            [
                conclusion?.Text, digest.Sent(), report.Load is { } load ? $"load: {load.Text}" : null,
                digest.Job().Text, .. MetricLines.Slowest(report).Take(1),
            ]),
            Thresholds(digest.Thresholds()),
            Table(digest.Steps()),
            Bullets(
            [
                IterationLines.OfAll(report), digest.Datacenters(), .. digest.Checks(), digest.Assets(),
                .. AssetLines.Of(report, countMax: 3), digest.Apart(),
                .. digest.Metrics(),
            ]),
            Section("Baseline", Bullets([ComparisonView.Verdict(report)?.Text]), Table(digest.Baseline())),
            Section("What went wrong", Code(digest.Troubles())),
            Section(
                "Notes",
                Bullets(DecisionLines.Of(report.Decisions).Concat(ConclusionText.ListNotes(report)))),
            digest.LeftOut.Text is { } rest ? $"Not shown: {rest}. See the HTML or JSON report." : null,
        ];
        return string.Join("\n\n", blocks.OfType<string>()) + "\n";
    }

    private static string? Thresholds(List<ThresholdJson> thresholds) => thresholds.Count == 0
        ? null
        : Table(new Sheet(
            [new("threshold"), new("measured", true), new("verdict")],
            thresholds.Select(IReadOnlyList<string> (one) =>
            [
                one.Described() + (one.IsDefault ? " (default)" : ""),
                ThresholdLines.Measured(one),
                ThresholdLines.Verdict(one),
            ])));

    private static string? Section(string title, params string?[] blocks) => blocks.All(one => one is null)
        ? null
        : string.Join("\n\n", blocks.OfType<string>().Prepend($"### {title}"));

    private static string? Bullets(IEnumerable<string?> lines) =>
        string.Join('\n', lines.OfType<string>().Select(line => $"* {Escaped(line)}")) is not "" and var text
            ? text
            : null;

    private static string? Table(Sheet? sheet)
    {
        if (sheet is null) return null;
        var rows = sheet.Rows.Select(row => row.Select(Escaped))
            .Prepend(sheet.Columns.Select(column => column.IsNumber ? "--:" : "---"))
            .Prepend(sheet.Columns.Select(column => column.Title));
        return string.Join('\n', rows.Select(cells => $"| {string.Join(" | ", cells)} |"));
    }

    // Only a line of at least as many backticks ends the block.
    private static string? Code(List<ShownLine> lines)
    {
        if (lines.Count == 0) return null;
        var text = string.Join('\n', lines.Select(line => line.Text));
        var fence = "```";
        while (text.Contains(fence, StringComparison.Ordinal)) fence += '`';
        return $"{fence}text\n{text}\n{fence}";
    }

    // GitHub finds @names and #numbers after it has removed the backslashes. A space of no width stops it.
    public static string Escaped(string raw)
    {
        var (text, escaped) = (Figures.Clean(raw), new StringBuilder());
        foreach (var (at, character) in text.Index())
        {
            escaped.Append(character switch
            {
                '&' => "&amp;",
                '<' => "&lt;",
                '>' => "&gt;",
                '@' => "@&#8203;",
                '#' => @"\#&#8203;",
                '\\' or '`' or '*' or '_' or '[' or ']' or '|' or '~' or '$' => $@"\{character}",
                // These would make a link.
                ':' when text.AsSpan(at).StartsWith("://") => @"\:",
                '.' when text.AsSpan(0, at).EndsWith("www", StringComparison.OrdinalIgnoreCase) => @"\.",
                _ => $"{character}",
            });
        }

        return escaped.ToString();
    }
}
