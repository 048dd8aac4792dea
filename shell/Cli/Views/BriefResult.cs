using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The result of an ended job on one screen.</summary>
internal static partial class BriefResult
{
    public const int WidthMax = 100;

    private const int ScreenLines = 25;

    /// <summary>What <c>run</c> prints before a result: the load, the cluster, and the job's start.</summary>
    private const int LinesBefore = 3;

    private static readonly DigestLimits Widest = new(
        StepsMax: 16, PassedThresholdsMax: 8, FailedChecksMax: 4, MetricsMax: 8, SamplesMax: 3,
        DifferencesMax: 8);

    private static readonly DigestLimits Middle = new(
        StepsMax: 16, PassedThresholdsMax: 3, FailedChecksMax: 2, MetricsMax: 4, SamplesMax: 1,
        DifferencesMax: 4);

    private static readonly DigestLimits Narrow = new(
        StepsMax: 16, PassedThresholdsMax: 2, FailedChecksMax: 1, MetricsMax: 3, SamplesMax: 1,
        DifferencesMax: 2, OutputLinesMax: 5, HasAsides: false);

    /// <summary>Samples give way first, and steps last.</summary>
    private static readonly DigestLimits[] Narrowing =
    [
        Widest,
        Widest with { SamplesMax = 2 },
        Widest with { SamplesMax = 1 },
        Middle with { PassedThresholdsMax = 5, MetricsMax = 6, DifferencesMax = 5 },
        Middle,
        Middle with { HasAsides = false },
        .. Enumerable.Range(4, 13).Reverse().Select(steps => Narrow with { StepsMax = steps }),
    ];

    /// <summary>The planned load, without the words that say least.</summary>
    public static string LoadLine(string load)
    {
        var line = $"load: {load}".Replace(" on the target", "", StringComparison.Ordinal)
            .Replace(" in all (", " (", StringComparison.Ordinal);
        return line.Length > WidthMax ? ShareOfEach().Replace(line, "") : line;
    }

    /// <param name="linesAfter">How many lines the caller adds before the conclusion.</param>
    /// <param name="isLoadTold">Whether the command has printed the planned load before the job.</param>
    public static void Draw(
        StatusJson status, JobPlan plan, int linesAfter, bool isLoadTold, CliContext context)
    {
        var width = Math.Min(WidthMax, context.Width);
        var report = EndedReport.Of(status);
        var room = ScreenLines - LinesBefore - linesAfter
            - (ConclusionText.Of(report)?.HeightAt(WidthMax) ?? 0);
        var load = isLoadTold ? null : report.Load;
        // If what must be said does not fit anyway, fewer steps would not help the reader.
        var lines = Narrowing.Select(limits => Lines(status, plan, load, limits, width, context.Words))
            .FirstOrDefault(lines => lines.Sum(line => line.HeightAt(WidthMax)) <= room)
            ?? Lines(status, plan, load, Middle with { StepsMax = 10 }, width, context.Words);
        foreach (var line in lines) Screen.Line(line, context);
    }

    private static List<ShownLine> Lines(
        StatusJson status, JobPlan plan, LoadJson? load, DigestLimits limits, int width, ClientWords words)
    {
        var report = EndedReport.Of(status);
        var digest = new ResultDigest(status, plan, limits, width);
        List<ShownLine> lines =
        [
            digest.Job(),
            .. Plain([load is null ? null : LoadLine(load.Text), digest.Sent()]),
            .. Rows(Narrowed(digest.Steps(), width), width),
            .. Plain([IterationLines.OfAll(report), digest.Datacenters(), digest.Assets(), digest.Apart()]),
            .. Plain(AssetLines.Of(report, countMax: 1)),
            .. Plain(digest.Metrics()),
            .. Plain(MetricLines.Slowest(report).Take(1)),
            .. digest.Thresholds().Select(one => ThresholdLines.Of(one, ThresholdLines.Measured(one))),
            .. Rows(digest.Baseline(), width),
            .. new[] { ComparisonView.Verdict(report) }.OfType<ShownLine>(),
            .. Plain(digest.Checks()),
            .. digest.Troubles(),
            .. Plain(DecisionLines.Of(report.Decisions)),
            .. ProgressSheet.Silences(status).Concat(ConclusionText.ListNotes(report))
                .Select(note => new ShownLine($"note: {note}")),
        ];
        if (digest.LeftOut.Text is { } rest)
            lines.Add(new($"not shown: {rest}; see {words.Details}"));
        return lines;
    }

    // In a narrow terminal, the names need the room more.
    private static Sheet? Narrowed(Sheet? steps, int width) =>
        width < WidthMax && steps?.Width > width ? steps.Without("max ms").Without("rate/s") : steps;

    private static IEnumerable<ShownLine> Rows(Sheet? sheet, int width) =>
        (sheet?.ToLines(width) ?? []).Select(row => new ShownLine(row, TintedIn(row)));

    private static string TintedIn(string row) =>
        row.StartsWith("total ", StringComparison.Ordinal) ? "total"
        : row.EndsWith("worse", StringComparison.Ordinal) ? "different: worse"
        : "";

    private static IEnumerable<ShownLine> Plain(IEnumerable<string?> texts) =>
        texts.OfType<string>().Select(text => new ShownLine(text));

    [GeneratedRegex(@" \([^()]* in each of \d+ datacenters\)")]
    private static partial Regex ShareOfEach();
}
