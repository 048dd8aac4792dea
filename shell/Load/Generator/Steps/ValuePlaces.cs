using System.Net;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using static Hyperscale.Det.Shell.Load.Generator.Steps.ValueEscapes;
using Escape = System.Func<string, string>;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Where a text stands, or what kind it is. That says how values in it are escaped.</summary>
internal enum TextPlace : byte
{
    Plain,
    Url,
    Header,
    Cookie,

    /// <summary>The value of one field of a form.</summary>
    Field,

    /// <summary>A body or a message without a type: its beginning says what it is.</summary>
    Untyped,

    /// <summary>A text within another one. It is plain unless all of it is JSON, GraphQL or XML.</summary>
    Inner,

    /// <summary>A whole form that its user has encoded.</summary>
    Form,
    Multipart,
    Json,
    GraphQl,
    Xml,
    Csv,
}

/// <summary>Finds out how each value in a text must be escaped.</summary>
/// <remarks>Texts stand in each other, such as a GraphQL query in JSON. Then a value is escaped for the
/// inner text first.</remarks>
internal sealed partial class ValuePlaces
{
    // Stands for each value. Unicode keeps this code for such uses.
    private const char Mark = '\uFFFF';

    private readonly Queue<Escape> _escapes = [];

    /// <summary>For each part of the text; null for one that is no value.</summary>
    public static Escape?[] Of(SlotText text, TextPlace place)
    {
        var places = new ValuePlaces();
        var marked = text.Parts.Select(part => part.IsValue ? $"{Mark}" : part.Text!.Replace(Mark, '?'));
        places.Scan(string.Concat(marked), place, value => value);
        return [.. text.Parts.Select(part => part.IsValue ? places._escapes.Dequeue() : null)];
    }

    /// <param name="type">A Content-Type.</param>
    public static TextPlace OfType(string type) => type.Split(';')[0].Trim().ToLowerInvariant() switch
    {
        var name when name.Contains("json", StringComparison.Ordinal) => TextPlace.Json,
        var name when name.Contains("xml", StringComparison.Ordinal) => TextPlace.Xml,
        var name when name.StartsWith("multipart/", StringComparison.Ordinal) => TextPlace.Multipart,
        "application/x-www-form-urlencoded" => TextPlace.Form,
        "application/graphql" => TextPlace.GraphQl,
        "text/html" => TextPlace.Xml,
        "text/csv" => TextPlace.Csv,
        _ => TextPlace.Plain,
    };

    /// <summary>Adds one escape for each mark.</summary>
    /// <param name="outer">Escapes the whole text for the texts around it.</param>
    private void Scan(string text, TextPlace place, Escape outer)
    {
        if (!text.Contains(Mark, StringComparison.Ordinal)) return;
        switch (place)
        {
            case TextPlace.Plain: Add(text, outer); break;
            case TextPlace.Url: ScanUrl(text, outer); break;
            case TextPlace.Header: ScanHeader(text, outer); break;
            case TextPlace.Cookie: ScanPairs(text, ';', Then(InCookie, outer), outer); break;
            case TextPlace.Field: Scan(text, TextPlace.Inner, Then(InForm, outer)); break;
            case TextPlace.Untyped: ScanUntyped(text, outer); break;
            case TextPlace.Inner: Scan(text, KindOf(text), outer); break;
            case TextPlace.Form: ScanPairs(text, '&', Then(InForm, outer), outer); break;
            case TextPlace.Multipart: ScanParts(text, outer); break;
            case TextPlace.Json: ScanJson(text, outer); break;
            case TextPlace.GraphQl: ScanGraphQl(text, outer); break;
            case TextPlace.Xml: ScanXml(text, outer); break;
            case TextPlace.Csv: ScanCsv(text, outer); break;
            default: throw new System.Diagnostics.UnreachableException($"unhandled {place}");
        }
    }

    private void Add(string text, Escape escape)
    {
        for (var i = text.AsSpan().Count(Mark); i > 0; i--) _escapes.Enqueue(escape);
    }

    private static Escape Then(Escape inner, Escape outer) => value => outer(inner(value));

    private static string InForm(string value) => WebUtility.UrlEncode(value);

    private static string WithoutEntities(string text) => WebUtility.HtmlDecode(text);

    // Without a quote, [${tag}] is more likely a word in brackets than a list.
    private static TextPlace KindOf(string text) => BodyType.Of(text.Replace(Mark, '1')) switch
    {
        BodyType.Xml or BodyType.Html => TextPlace.Xml,
        _ when !text.Contains('"', StringComparison.Ordinal) => TextPlace.Plain,
        null => GraphQlStart().IsMatch(text) ? TextPlace.GraphQl : TextPlace.Plain,
        _ => TextPlace.Json,
    };

    // Decoding must make no marks, and must lose none.
    private static string Decoded(string text, Escape decode) =>
        string.Join(Mark, text.Split(Mark).Select(piece => decode(piece).Replace(Mark, '?')));

    private static string Unquoted(string token) => Decoded(token[1..^1], piece => Backslash().Replace(
        piece,
        escape => escape.Value[1] switch
        {
            'u' when escape.Length == 6 => $"{(char)Convert.ToUInt16(escape.Value[2..], 16)}",
            'n' or 'r' => "\n",
            't' => " ",
            var itself => $"{itself}",
        }));

    private void ScanUntyped(string text, Escape outer)
    {
        if (GraphQlStart().IsMatch(text)) ScanGraphQl(text, outer);
        else if (JsonStart().IsMatch(text)) ScanJson(text, outer);
        else if (XmlStart().IsMatch(text)) ScanXml(text, outer);
        else if (StompHead().Match(text) is { Success: true } head) ScanPart(text.TrimEnd('\0'), head, outer);
        else Add(text, outer);
    }

    private void ScanUrl(string text, Escape outer)
    {
        var pieces = text.Split('?', 2);
        var escape = Then(InUrl, outer);
        Add(pieces[0], escape);
        if (pieces.Length > 1) ScanPairs(pieces[1], '&', escape, escape);
    }

    /// <param name="ofPairs">For a value that stands in place of whole pairs.</param>
    private void ScanPairs(string text, char separator, Escape escape, Escape ofPairs)
    {
        foreach (var pair in text.Split(separator))
        {
            var sides = pair.Split('=', 2);
            Add(sides[0], sides.Length == 1 ? ofPairs : escape);
            if (sides.Length == 1) continue;
            // A cookie has no escapes of its own that an inner text could rely on.
            if (separator == ';') Add(sides[1], escape);
            else Scan(Decoded(sides[1], piece => WebUtility.UrlDecode(piece)), TextPlace.Inner, escape);
        }
    }

    private void ScanHeader(string text, Escape outer)
    {
        if (KindOf(text) == TextPlace.Json)
        {
            ScanJson(text, outer);
            return;
        }

        foreach (Match token in JsonToken().Matches(text))
            Add(token.Value, token.Value[0] == '"' ? Then(InHeaderQuotes, outer) : outer);
    }

    private void ScanParts(string text, Escape outer)
    {
        foreach (var part in Boundary().Split(text))
        {
            if (PartHead().Match(part) is { Success: true } head) ScanPart(part, head, outer);
            else Add(part, outer);
        }
    }

    private void ScanPart(string part, Match head, Escape outer)
    {
        ScanHeader(head.Value, outer);
        var place = TypeLine().Match(head.Value) is { Success: true } line
            ? OfType(line.Groups[1].Value)
            : TextPlace.Inner;
        Scan(part[head.Length..], place == TextPlace.Multipart ? TextPlace.Plain : place, outer);
    }

    private void ScanJson(string text, Escape outer)
    {
        var open = new Stack<char>();
        // Messages of some protocols end with a control character.
        var isDocument = text.AsSpan().TrimEnd().TrimEnd("\0\u001E") is [.., '}' or ']'];
        foreach (Match token in JsonToken().Matches(text))
        {
            switch (token.Value[0])
            {
                case '"':
                    Scan(Unquoted(token.Value), TextPlace.Inner, Then(JsonValues.Escaped, outer));
                    break;
                case '[' or '{': open.Push(token.Value[0]); break;
                case ']' or '}': open.TryPop(out _); break;
                default:
                    var isInList = open.TryPeek(out var bracket) && bracket == '[';
                    var escape = isDocument ? OutsideOfQuotes(text, token.Index, isInList) : null;
                    _escapes.Enqueue(escape is null ? outer : Then(escape, outer));
                    break;
            }
        }
    }

    // Null for a piece of a value, or for members of an object.
    private static Escape? OutsideOfQuotes(string json, int at, bool isInList)
    {
        if (json.AsSpan(0, at).TrimEnd() is not [.., var before]) return null;
        if (json.AsSpan(at + 1).TrimStart() is not [(',' or ']' or '}') and var after, ..]) return null;
        if (before == ':') return JsonValues.AsJson;
        if (!isInList || before is not ('[' or ',')) return null;
        return (before, after) is ('[', ']') ? value => value == "" ? "" : AsJsonElements(value)
            : AsJsonElements;
    }

    private void ScanGraphQl(string text, Escape outer)
    {
        foreach (Match token in GraphQlToken().Matches(text))
        {
            if (token.Groups["block"].Success) Add(token.Value, Then(InGraphQlBlock, outer));
            else if (token.Value[0] != '"') Add(token.Value, outer);
            else Scan(Unquoted(token.Value), TextPlace.Inner, Then(JsonValues.Escaped, outer));
        }
    }

    private void ScanXml(string text, Escape outer)
    {
        foreach (Match token in XmlToken().Matches(text))
        {
            if (token.Groups["data"] is { Success: true } data)
                Scan(data.Value, TextPlace.Inner, Then(InCData, outer));
            else if (token.Value[0] == '<') ScanTag(token.Value, Then(InAttribute, outer));
            // Before the first tag, a value is a piece of the document.
            else if (token.Index == 0) Add(token.Value, outer);
            else
            {
                var inner = Decoded(token.Value, WithoutEntities);
                var kind = KindOf(inner);
                Scan(inner, kind, Then(kind == TextPlace.Plain ? InElement : InXmlText, outer));
            }
        }
    }

    private void ScanTag(string tag, Escape escape)
    {
        foreach (Match token in AttributeToken().Matches(tag))
        {
            if (token.Length == 1) _escapes.Enqueue(escape);
            else Scan(Decoded(token.Value[1..^1], WithoutEntities), TextPlace.Inner, escape);
        }
    }

    private void ScanCsv(string text, Escape outer)
    {
        foreach (Match field in CsvField().Matches(text))
        {
            // Alone in its line, a value is a whole row, or several.
            var isField = field.Length == 1 && !field.Groups["line"].Success;
            Add(field.Value, field.Value[0] == '"' ? Then(InCsvQuotes, outer)
                : isField ? Then(AsCsvField, outer)
                : outer);
        }
    }

    [GeneratedRegex("""
        "(?>[^"\\]+|\\.)*" | [\[\]{}\uFFFF]
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex JsonToken();

    [GeneratedRegex("""
        (?<block>"{3}.*?(?<!\\)"{3}) | "(?>[^"\\]+|\\.)*" | \#[^\n]* | \uFFFF
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex GraphQlToken();

    [GeneratedRegex("""
        <!\[CDATA\[(?<data>.*?)\]\]> | <!--.*?--> | <(?>"[^"]*"|'[^']*'|[^>])*>? | [^<]+
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex XmlToken();

    [GeneratedRegex(""" "[^"]*" | '[^']*' | \uFFFF """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex AttributeToken();

    [GeneratedRegex("""
        "(?>[^"]+|"")*" | (?<line>^\uFFFF(?=\r?$)) | [^,;\t\r\n]+
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex CsvField();

    [GeneratedRegex(@"\\(u[0-9A-Fa-f]{4}|.)")]
    private static partial Regex Backslash();

    // A field with arguments, in an operation.
    [GeneratedRegex(
        @"\A(?>\s|#.*\n)*((query|mutation|subscription|fragment)\b[^{]*)?\{[\s\w:{}.,]+\(\s*\w+\s*:")]
    private static partial Regex GraphQlStart();

    // A message of Socket.IO has a number and a namespace before its JSON.
    [GeneratedRegex(@"\A\s*([0-9]+(/[^,]*,[0-9]*)?)?[\[{]")]
    private static partial Regex JsonStart();

    [GeneratedRegex(@"\A\s*<[\w?!]")]
    private static partial Regex XmlStart();

    [GeneratedRegex(@"\A[A-Z]+\r?\n([^\r\n]+\r?\n)*\r?\n")]
    private static partial Regex StompHead();

    [GeneratedRegex(@"\A([^\r\n]+\r?\n)*\r?\n")]
    private static partial Regex PartHead();

    [GeneratedRegex(@"^--[^\n\uFFFF]+\n", RegexOptions.Multiline)]
    private static partial Regex Boundary();

    [GeneratedRegex(@"^content-type:(.*)", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex TypeLine();
}
