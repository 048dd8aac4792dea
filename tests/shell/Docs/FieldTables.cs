using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Writes the manual's tables of fields from their declarations.</summary>
/// <remarks>Examples and the lengths of strings are only in the JSON schema.</remarks>
internal static class FieldTables
{
    private const string Head = "| Field | Meaning | Value |\n|---|---|---|\n";

    /// <summary>Every kind of block that a job can have.</summary>
    public static List<DeclaredFields> Blocks()
    {
        List<DeclaredFields> all = [JobSpec.Declared];
        for (var i = 0; i < all.Count; i++)
            all = [.. all.Union(all[i].Own.Select(one => one.Inner?.Invoke()).OfType<DeclaredFields>())];
        return all;
    }

    /// <summary>The page with the first table of fields below each block's heading written anew.</summary>
    public static string In(string page)
    {
        foreach (var block in Blocks().Where(one => one.Table != ""))
        {
            var table = Regex.Match(page, $@"# {block.Table}\n(?:[^#\n].*\n|\n)*?(\| Field .*\n(?:\|.*\n)*)");
            Assert.True(table.Success, $"The page needs the heading '{block.Table}' with a table below it");
            var (start, length) = (table.Groups[1].Index, table.Groups[1].Length);
            page = page[..start] + Head + string.Concat(RowsOf(block)) + page[(start + length)..];
        }

        return page;
    }

    private static IEnumerable<string> RowsOf(DeclaredFields block) => block.Own.SelectMany(field =>
        field.IsInline ? field.Inner!() is { Table: "" } inner ? RowsOf(inner) : []
        : field.IsInternal ? []
        : [RowOf(field)]);

    private static string RowOf(JobFieldAttribute field)
    {
        var value = Described(JobFileShape.Of(field)) + (field.Rule is null ? "" : $"; {field.Rule}");
        return $"| `{field.Name}` | {field.Text} | {value}{DescribeDefault(field)} |\n";
    }

    // The page says once that booleans are false by default.
    private static string DescribeDefault(JobFieldAttribute field) => field switch
    {
        { Required: not null } => "; required",
        { Default: null or "false" } => "",
        _ when field.Default.Contains("require", StringComparison.Ordinal) => $"; {field.Default}",
        _ => $". Default: {field.Default}",
    };

    private static string Described(JobFileShape shape, bool isPlural = false)
    {
        if (shape.Choices.Count > 0) return string.Join(", ", shape.Choices.Select(word => $"`{word}`"));
        var (field, s) = (shape.Declared, isPlural ? "s" : "");
        var range = field.Min < 0 ? ""
            : shape.Max < int.MaxValue ? $" {field.Min}–{shape.Max}" : $" from {field.Min}";
        var count = field.CountMin == field.CountMax ? "" : $"{field.CountMin}–";
        var longest = shape.Max == FieldLimits.DaySeconds ? " up to `1d`" : "";
        var table = field.Inner?.Invoke().Table.ToLowerInvariant();
        (Forms Form, Func<string> Words)[] all =
        [
            (Forms.Flag, () => $"boolean{s}"),
            (Forms.Whole, () => $"integer{s}{range}"),
            (Forms.Number, () => $"number{s}{range}"),
            (Forms.Duration, () => $"duration{s}{longest}"),
            (Forms.Text, () => shape.Has(Forms.Name) ? $"name{s}" : shape.Has(Forms.File) ? $"file{s}"
                : shape.Has(Forms.Url) ? $"URL{s}" : $"string{s}"),
            (Forms.Json, () => "JSON"),
            (Forms.Block, () => $"[object{s}](#{table})"),
            (Forms.List, () => $"list{s} of {count}{field.CountMax}"
                + (shape.Has(shape.Each.Forms) ? "" : $" {Described(shape.Each, isPlural: true)}")),
            (Forms.Map, () => $"map of 0–{field.CountMax} {Described(shape.Each, isPlural: true)}"),
        ];
        return string.Join(" or ", all.Where(one => shape.Has(one.Form)).Select(one => one.Words()));
    }
}
