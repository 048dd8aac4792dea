using System.Globalization;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Shows two runs side by side.</summary>
internal static class ComparisonView
{
    public static void Draw(ComparisonJson comparison, CliContext context)
    {
        foreach (var (name, run) in new[] { ("A", comparison.A), ("B", comparison.B) })
            context.Out.WriteLine(Figures.Clean(
                $"{name}: {run.Name}, job {run.Id}, {Figures.Time(run.Submitted)}"));
        Screen.Draw(SheetOf("A", "B", comparison.Differences), context);
        foreach (var note in comparison.Notes) context.Out.WriteLine(Figures.Clean($"note: {note}"));
    }

    /// <summary>Draws nothing for a run without a baseline.</summary>
    public static void DrawBaseline(ReportJson report, CliContext context)
    {
        if (report.Baseline is not { } baseline) return;
        Screen.Draw(SheetOf("baseline", "this run", baseline.Differences), context);
        var share = Share(baseline.Tolerance);
        var (word, more) = baseline.Verdict switch
        {
            ChangeVerdict.Worse => ("worse", $"than job {baseline.Id} by more than {share} and noise"),
            ChangeVerdict.Unknown => ("not compared", $"with job {baseline.Id}; too few numbers"),
            _ => ("not worse", $"than job {baseline.Id} by more than {share} and noise"),
        };
        Screen.Line($"baseline: {word} {more}", word, context);
    }

    public static string Share(decimal share) => share.ToString("0.##%", CultureInfo.InvariantCulture);

    public static string Number(decimal? value) =>
        value?.ToString("0.####", CultureInfo.InvariantCulture) ?? Figures.None;

    private static Sheet SheetOf(string a, string b, IEnumerable<DifferenceJson> differences) => new(
        [
            new("datacenter"), new("metric"), new(a, IsNumber: true), new(b, IsNumber: true),
            new("change", IsNumber: true), new("verdict"),
        ],
        differences.Select(difference => (IReadOnlyList<string>)
        [
            difference.Datacenter ?? "all", difference.Metric, Number(difference.A), Number(difference.B),
            Change(difference), Word(difference.Change),
        ]));

    private static string Change(DifferenceJson difference) => difference is { A: { } a and not 0, B: { } b }
        ? ((b - a) / Math.Abs(a)).ToString("+0.0%;-0.0%;0%", CultureInfo.InvariantCulture)
        : Figures.None;

    private static string Word(ChangeVerdict verdict) => verdict switch
    {
        ChangeVerdict.Worse => "different: worse",
        ChangeVerdict.Tolerated => "different: within tolerance",
        ChangeVerdict.Better => "different: better",
        ChangeVerdict.WithinNoise => "within noise",
        ChangeVerdict.Unknown => "too short to tell",
    };
}
