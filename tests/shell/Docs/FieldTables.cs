using System.Text.RegularExpressions;
using Hyperscale.Det.Declarations;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Writes the manual's tables of fields from their declarations.</summary>
internal static class FieldTables
{
    private const string Head = "| Field | Meaning | Value | Default | Example |\n|---|---|---|---|---|\n";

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
        var usual = field.Required is null ? field.Default : "required";
        var example = field.Example is null ? "" : $"`{field.Example.Replace('\'', '"')}`";
        return $"| `{field.Name}` | {field.Text} | {value} | {usual} | {example} |\n";
    }

    private static string Described(JobFileShape shape)
    {
        if (shape.Choices.Count > 0) return string.Join(", ", shape.Choices.Select(word => $"`{word}`"));
        var field = shape.Declared;
        var range = field.Min < 0 ? ""
            : shape.Max < int.MaxValue ? $" from {field.Min} to {shape.Max}" : $" from {field.Min}";
        var count = field.CountMin == field.CountMax ? "" : $"{field.CountMin} to ";
        var table = field.Inner?.Invoke().Table.ToLowerInvariant();
        (Forms Form, Func<string> Words)[] all =
        [
            (Forms.Flag, () => "true or false"),
            (Forms.Whole, () => $"whole number{range}"),
            (Forms.Number, () => $"number{range}"),
            (Forms.Duration, () => shape.Max == FieldLimits.DaySeconds ? "duration up to `1d`" : "duration"),
            (Forms.Text, () => shape.Has(Forms.Name) ? "name" : shape.Has(Forms.File) ? "file"
                : shape.Has(Forms.Url) ? "URL"
                : shape.Max == FieldLimits.TextLengthMax ? "text" : $"text up to {shape.Max} characters"),
            (Forms.Json, () => "JSON"),
            (Forms.Block, () => $"[object](#{table})"),
            (Forms.List, () => $"list of {count}{field.CountMax}"
                + (shape.Has(shape.Each.Forms) ? "" : $", each: {Described(shape.Each)}")),
            (Forms.Map, () => $"up to {field.CountMax} names, each: {Described(shape.Each)}"),
        ];
        return string.Join(", or ", all.Where(one => shape.Has(one.Form)).Select(one => one.Words()));
    }
}
