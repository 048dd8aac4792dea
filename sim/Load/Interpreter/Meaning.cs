using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Says whether a target reads in a text what its template means.</summary>
/// <remarks>It escapes nothing. It parses the template and the text, and compares their parts.</remarks>
internal sealed partial class Meaning(UserValues values)
{
    public const string Form = "application/x-www-form-urlencoded";
    public const string Json = "application/json";
    public const string GraphQl = "application/graphql";

    // Marks a placeholder that stood outside of quotes, so that the template parses as JSON.
    private const string Bare = "\uE000";

    /// <summary>What a template is without a Content-Type; null for a plain text.</summary>
    public static string? TypeOf(string template) => template switch
    {
        ['{' or '[', ..] when template.TrimEnd().Split('\n') is [_, _, ..] lines
            && lines.All(line => Parsed(line) is not null) => "application/x-ndjson",
        ['{' or '[', ..] when Parsed(template) is not null => Json,
        ['<', ..] when Texts.Xml(template) is not null => "application/xml",
        _ => template.StartsWith("query {", StringComparison.Ordinal) ? GraphQl : null,
    };

    /// <param name="type">A media type; null to go by the template.</param>
    public bool IsSame(string template, string text, string? type = null)
    {
        if (!template.Contains("${", StringComparison.Ordinal) && type is null or "text/plain")
            return template == text;
        return (type ?? TypeOf(template))?.Split(';')[0] switch
        {
            Json => Parsed(template) is { } wanted && Texts.Json(text) is { } got && IsSame(wanted, got),
            "application/x-ndjson" => Pairs(template.Split('\n'), text.Split('\n'), (a, b) => IsSame(a, b)),
            "application/xml" or "text/xml" or "text/html" => Texts.Xml(text) is { } got
                && Outline(Texts.Xml(template)!, isTemplate: true) == Outline(got, isTemplate: false),
            Form => IsSameForm(Fields(template), text),
            // A comma in a formula separates no fields.
            "text/csv" => Pairs(
                Csv.Read(template.Replace(", ", "\0 ", StringComparison.Ordinal), ','), Csv.Read(text, ','),
                (wanted, got) => Pairs(wanted, got, (a, b) => values.Fill(a.Replace('\0', ',')) == b)),
            GraphQl => IsSameInQuotes(template, text, quoted => Texts.Json(quoted)?.GetString()),
            _ => values.Fill(template) == text,
        };
    }

    public bool IsSameForm(IEnumerable<(string Name, string Value)> fields, string text) =>
        !text.Any(letter => letter is <= ' ' or > '~') && Pairs([.. fields], Fields(text), (wanted, got) =>
            values.Fill(wanted.Name) == got.Name && IsSame(wanted.Value, got.Value));

    /// <summary>Compares a path with its query.</summary>
    public bool IsSameTarget(string template, string text)
    {
        if (template.StartsWith("${", StringComparison.Ordinal)) return values.Fill(template) == text;
        if (text.Any(letter => letter is <= ' ' or > '~' or '#' or '"' or '<' or '>' or '\\')) return false;
        var (wanted, got) = (template.Split('?', 2), text.Split('?', 2));
        return wanted.Length == got.Length
            && Pairs(wanted[0].Split('/'), got[0].Split('/'), (a, b) =>
                values.Fill(Uri.UnescapeDataString(a)) == Uri.UnescapeDataString(b))
            && (wanted.Length == 1 || IsSameForm(Fields(wanted[1]), got[1]));
    }

    public bool IsSameHeader(string template, string text)
    {
        if (TypeOf(template) is not null) return IsSame(template, text);
        return template.Contains('"', StringComparison.Ordinal)
            ? IsSameInQuotes(template, text, quoted => QuotedPair().Replace(quoted[1..^1], "$1"))
            : values.Fill(template).Trim() == text.Trim();
    }

    private static bool Pairs<TA, TB>(
        IReadOnlyList<TA> wanted, IReadOnlyList<TB> got, Func<TA, TB, bool> same) =>
        wanted.Count == got.Count && wanted.Zip(got).All(pair => same(pair.First, pair.Second));

    private static List<(string Name, string Value)> Fields(string form) =>
    [
        .. form.Split('&').Select(field => field.Split('=', 2)).Select(field =>
            (WebUtility.UrlDecode(field[0]), WebUtility.UrlDecode(field.ElementAtOrDefault(1) ?? ""))),
    ];

    private static JsonElement? Parsed(string template) => Texts.Json(QuotedOrBare().Replace(
        TypedText().Replace(template, "$1"),
        found => found.Value[0] == '"' ? found.Value : $"\"{Bare}{found.Value}\""));

    private bool IsSame(JsonElement wanted, JsonElement got)
    {
        if (wanted.ValueKind == JsonValueKind.String
            && wanted.GetString()!.Split(Bare) is ["", var placeholder])
        {
            var value = values.Fill(placeholder);
            return Texts.Json(value == "" ? "null" : value) is { } json
                ? value == got.GetRawText() || JsonElement.DeepEquals(json, got)
                : got.ValueKind == JsonValueKind.String && got.GetString() == value;
        }

        return wanted.ValueKind == got.ValueKind && wanted.ValueKind switch
        {
            JsonValueKind.String => IsSame(wanted.GetString()!, got.GetString()!),
            JsonValueKind.Array => Pairs<JsonElement, JsonElement>(
                [.. wanted.EnumerateArray()], [.. got.EnumerateArray()], IsSame),
            JsonValueKind.Object => Pairs<JsonProperty, JsonProperty>(
                [.. wanted.EnumerateObject()], [.. got.EnumerateObject()],
                (a, b) => a.Name == b.Name && IsSame(a.Value, b.Value)),
            _ => JsonElement.DeepEquals(wanted, got),
        };
    }

    private bool IsSameInQuotes(string template, string text, Func<string, string?> unquote)
    {
        foreach (var (index, part) in template.Split('"').Index())
        {
            var wanted = values.Fill(part);
            var quoted = index % 2 == 1 ? Quoted().Match(text) : null;
            if (quoted is null ? !text.StartsWith(wanted, StringComparison.Ordinal)
                : !quoted.Success || unquote(quoted.Value) != wanted)
                return false;
            text = text[(quoted?.Length ?? wanted.Length)..];
        }

        return text == "";
    }

    /// <summary>The elements and texts of XML, with signs that no value has.</summary>
    private string Outline(XNode node, bool isTemplate) => node switch
    {
        XElement element => $"⟦{element.Name}"
            + string.Concat(element.Attributes().Select(attribute =>
                $"⟨{attribute.Name}={(isTemplate ? values.Fill(attribute.Value) : attribute.Value)}⟩"))
            + $"⟧{string.Concat(element.Nodes().Select(inner => Outline(inner, isTemplate)))}⟦/⟧",
        XText text when !isTemplate => text.Value,
        XCData text => values.Fill(text.Value),
        XText text => values.Fill(text.Value, value =>
            Texts.Xml(value) is { } elements ? Outline(elements, isTemplate: false) : value),
        _ => $"⟦{node}⟧",
    };

    [GeneratedRegex("""^"(?:[^"\\]|\\.)*["]""")]
    private static partial Regex Quoted();

    [GeneratedRegex("""["](?:[^"\\]|\\.)*"|\$\{[\w.()\[\], -]+\}""")]
    private static partial Regex QuotedOrBare();

    [GeneratedRegex("""["](\$\{json\([\w.()\[\], -]+\)\})["]""")]
    private static partial Regex TypedText();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex QuotedPair();
}
