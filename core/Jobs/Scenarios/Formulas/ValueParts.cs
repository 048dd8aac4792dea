using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>The items of a list, the members of an object, and the characters of any other text.</summary>
internal static class ValueParts
{
    /// <summary>Null if the text is no list.</summary>
    public static List<FoundValue>? ItemsOf(string text) => text is ['[', ..] && JsonValues.IsJson(text)
        ? JsonSearch.ElementsOf(new FoundValue(text, IsJson: true))
        : null;

    /// <summary>A null is an empty value, as in a data file.</summary>
    public static FormulaValue Of(FoundValue found) =>
        found.IsNull ? ""
        : new FormulaValue(found.Text) { Kind = found.IsJson ? ValueKind.Json : ValueKind.Quoted };

    public static FormulaValue? Find(string text, FormulaValue key)
    {
        JsonPathPart part = text is ['[', ..] && key.Whole is { } index ? new(null, index) : new(key.Text, 0);
        if (JsonSearch.FindValue(Encoding.UTF8.GetBytes(text), JsonPath.To(part)) is not { } one) return null;
        return Of(one);
    }

    public static int LengthOf(FormulaValue value) => value.IsBytes
        ? value.Bytes.Length
        : ItemsOf(value.Text)?.Count ?? value.Text.EnumerateRunes().Count();

    public static FormulaValue? Slice(FormulaValue[] a)
    {
        if ((a[1].Whole, a.Length > 2 ? a[2].Whole : int.MaxValue) is not ({ } from, { } to)) return null;
        var range = new Index(Math.Abs(from), from < 0)..new Index(Math.Abs(to), to < 0);
        if (a[0].IsBytes) return FormulaValue.Of([.. a[0].Bytes.Take(range)]);
        return ItemsOf(a[0].Text) is { } items
            ? JsonValues.ListOf(items.Take(range))
            : string.Concat(a[0].Text.EnumerateRunes().Take(range));
    }

    public static string Split(string text, string separator) =>
        JsonValues.ListOf(text == "" ? [] : text.Split(separator).Select(part => new FoundValue(part)));
}
