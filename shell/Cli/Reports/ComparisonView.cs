using System.Globalization;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Shows two runs side by side.</summary>
internal static class ComparisonView
{
    public static void Draw(ComparisonJson comparison, CliContext context)
    {
        foreach (var (name, run) in new[] { ("A", comparison.A), ("B", comparison.B) })
            context.Out.WriteLine(Figures.Clean(
                $"{name}: {run.Name}, job {run.Id}, {Figures.Time(run.Submitted)}"));
        Draw("A", "B", comparison.Differences, comparison.Parts, context);
        foreach (var note in comparison.Notes) context.Out.WriteLine(Figures.Clean($"note: {note}"));
    }

    /// <summary>Draws nothing for a run without a baseline.</summary>
    public static void DrawBaseline(ReportJson report, CliContext context)
    {
        if (report.Baseline is not { } baseline) return;
        Draw("baseline", "this job", baseline.Differences, baseline.Parts ?? [], context);
        Screen.Line(Verdict(report)!, context);
    }

    /// <summary>The rows of the whole job and those that differ, in one table. Worse ones are preferred.
    /// </summary>
    public static Sheet Shortened(BaselineJson baseline, int rowsMax, LeftOut leftOut)
    {
        var rows = baseline.Differences.Concat(baseline.Parts ?? [])
            .Where(one => one.Place() == "" || one.Verdict == DifferenceVerdict.Different);
        return SheetOf("part", "baseline", "this job", leftOut.Keep(
            rows, rowsMax, "baseline row", one => (one.Change == ChangeVerdict.Worse, one.Place() == "")));
    }

    /// <summary>Null for a run without a baseline.</summary>
    public static ShownLine? Verdict(ReportJson report)
    {
        if (report.Baseline is not { } baseline) return null;
        var share = Baseline.Share(baseline.Tolerance);
        var (word, more) = baseline.Verdict switch
        {
            ChangeVerdict.Worse => ("worse", $"than job {baseline.Id} by more than {share} and noise"),
            _ when baseline.Differences is [] =>
                ("not compared", $"with job {baseline.Id}; it ran elsewhere"),
            ChangeVerdict.Unknown => ("not compared", $"with job {baseline.Id}; too few numbers"),
            _ => ("not worse", $"than job {baseline.Id} by more than {share} and noise"),
        };
        return new ShownLine($"baseline: {word} {more}", word);
    }

    public static string Number(decimal? value) =>
        value?.ToString("0.####", CultureInfo.InvariantCulture) ?? Figures.None;

    // A job can have hundreds of parts, so only those that differ get a row.
    private static void Draw(
        string a, string b, IReadOnlyList<DifferenceJson> whole, IReadOnlyList<DifferenceJson> parts,
        CliContext context)
    {
        if (whole.Count > 0) Screen.Draw(SheetOf("datacenter", a, b, whole), context);
        List<DifferenceJson> different = [.. parts.Where(one => one.Verdict == DifferenceVerdict.Different)];
        if (different.Count > 0) Screen.Draw(SheetOf("part", a, b, different), context);
        else if (parts.Any(one => one.Verdict == DifferenceVerdict.Alike))
            context.Out.WriteLine("no workflow, step or stage differs by more than noise");
    }

    private static Sheet SheetOf(string place, string a, string b, IEnumerable<DifferenceJson> rows) => new(
        [
            new(place), new("metric"), new(a, IsNumber: true), new(b, IsNumber: true),
            new("change", IsNumber: true), new("verdict"),
        ],
        rows.Select(difference => (IReadOnlyList<string>)
        [
            difference.Place() == "" ? "all" : difference.Place(), difference.Metric, Number(difference.A),
            Number(difference.B), Change(difference), Word(difference.Change),
        ]));

    private static string Change(DifferenceJson difference) => difference is { A: { } a and not 0, B: { } b }
        ? ((b - a) / Math.Abs(a)).ToString("+0.0%;-0.0%;0%", CultureInfo.InvariantCulture)
        : Figures.None;

    private static string Word(ChangeVerdict verdict) => verdict switch
    {
        ChangeVerdict.Worse => "different: worse",
        ChangeVerdict.Tolerated => "different: tolerated",
        ChangeVerdict.Better => "different: better",
        ChangeVerdict.WithinNoise => "within noise",
        ChangeVerdict.Unknown => "too short to tell",
    };
}
