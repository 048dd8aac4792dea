using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Explains why a text is not valid JSON, and what to write instead.</summary>
internal sealed class JsonSyntax
{
    private static readonly SearchValues<char> TypographicQuotes =
        SearchValues.Create("\u201C\u201D\u201E\u201F\u2018\u2019\u201A\u00AB\u00BB\u2033");

    private static readonly SearchValues<char> WordEnds = SearchValues.Create(" \t\r\n,:;{}[]\"");
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    private readonly string _text;
    private readonly int _at;
    private readonly int _lastStart;
    private readonly Need _need;
    private readonly char _close;

    /// <param name="last">The last token that was read without a fault, and its position.</param>
    /// <param name="close">The character that closes the innermost object or list; 0 outside.</param>
    private JsonSyntax(string text, JsonTokenType last, int lastStart, int read, char close)
    {
        (_text, _lastStart, _close) = (text, lastStart, close);
        _at = Skip(text, read);
        var isAfterComma = _at < text.Length && text[_at] == ',' && last is not (
            JsonTokenType.None or JsonTokenType.StartObject or JsonTokenType.StartArray
            or JsonTokenType.PropertyName);
        if (isAfterComma) _at = Skip(text, _at + 1);
        _need = last switch
        {
            JsonTokenType.None => Need.Value,
            JsonTokenType.PropertyName => Need.Value,
            _ when close == '\0' => Need.End,
            _ when !isAfterComma && last is not (JsonTokenType.StartObject or JsonTokenType.StartArray) =>
                Need.Comma,
            _ => close == '}' ? Need.Name : Need.Value,
        };
    }

    private enum Need : byte { Name, Value, Comma, End }

    private string Part { get; init; } = "";

    private int FirstLine { get; init; }

    private string Rest => _text[_at..];

    /// <summary>The fault, as the rest of a sentence about the file; null if the text is valid
    /// JSON.</summary>
    public static string? FaultOf(ReadOnlySpan<byte> utf8, string part = "file", int firstLine = 1)
    {
        var reader = new Utf8JsonReader(utf8, JsonText.Relaxed);
        var closes = new Stack<char>();
        var (last, start, end) = (JsonTokenType.None, 0, 0);
        try
        {
            while (reader.Read())
            {
                (last, start, end) =
                    (reader.TokenType, (int)reader.TokenStartIndex, (int)reader.BytesConsumed);
                if (last is JsonTokenType.StartObject) closes.Push('}');
                if (last is JsonTokenType.StartArray) closes.Push(']');
                if (last is JsonTokenType.EndObject or JsonTokenType.EndArray) closes.Pop();
            }

            return null;
        }
        catch (JsonException)
        {
            closes.TryPeek(out var close);
            var (lastStart, read) =
                (Encoding.UTF8.GetCharCount(utf8[..start]), Encoding.UTF8.GetCharCount(utf8[..end]));
            var syntax = new JsonSyntax(Encoding.UTF8.GetString(utf8), last, lastStart, read, close)
            {
                Part = part,
                FirstLine = firstLine,
            };
            return syntax.Told();
        }
    }

    private string Told()
    {
        if (_at == _text.Length)
            return _close == '\0' && _need == Need.Value
                ? "is empty; write one JSON object"
                : CutOff(Missing());
        var c = _text[_at];
        if (TypographicQuotes.Contains(c)) return Typographic(_at);
        if (Rest.StartsWith("```", StringComparison.Ordinal))
            return At(_at, "``` is not part of the job; remove the lines that begin with it");
        if (Rest.StartsWith("/*", StringComparison.Ordinal))
            return At(_at, "this comment does not end; write */ after it");
        if (char.IsWhiteSpace(c) || c is '\u200B' or '\uFEFF')
            return At(_at, $"this character is U+{(int)c:X4}, not a space; replace it with a space");
        return c switch
        {
            '\'' => At(_at, "' is not a quote in JSON; write \" around names and strings"),
            '#' => At(_at, "a comment begins with //, not with #"),
            '"' => Quoted(),
            _ => Unquoted(c),
        };
    }

    private string CutOff(string missing) =>
        At(_text.Length, $"the {Part} ends here, but {missing} is missing; is it cut off?");

    private string Missing() => _need == Need.Value && _close != ']' ? "a value" : $"{_close}";

    private string Typographic(int at) =>
        At(at, $"{_text[at]} is a typographic quote; write \" instead");

    // A quote starts here. Either its text is malformed, or no text is allowed here.
    private string Quoted()
    {
        var end = _at + 1;
        while (end < _text.Length && _text[end] is not ('"' or '\n'))
        {
            if (_text[end] == '\\' && BadEscape(end) is { } escape) return escape;
            if (_text[end] == '\t') return At(end, "this string contains a tab; write \\t");
            end += _text[end] == '\\' ? 2 : 1;
        }

        end = Math.Min(end, _text.Length);
        var typographic = _text.AsSpan(_at..end).IndexOfAny(TypographicQuotes);
        var isClosed = end < _text.Length && _text[end] == '"';
        if (!isClosed)
            return typographic >= 0
                ? Typographic(_at + typographic)
                : At(_at, "this string has no closing \" on its line"
                    + (end == _text.Length ? $"; is the {Part} cut off?" : ""));
        if (_need == Need.Comma) return At(_at, $"a comma is missing before {Shown(_text[_at..(end + 1)])}");
        if (_need == Need.End) return TooMuch();
        return typographic >= 0
            ? Typographic(_at + typographic)
            : At(end + 1, $"a colon is missing after {Shown(_text[_at..(end + 1)])}");
    }

    private string? BadEscape(int at)
    {
        var next = at + 1 < _text.Length ? _text[at + 1] : '"';
        if ("\"\\/bfnrt".Contains(next, StringComparison.Ordinal)) return null;
        var isCode = next == 'u' && at + 6 <= _text.Length
            && _text.AsSpan(at + 2, 4).IndexOfAnyExcept(HexDigits) < 0;
        return isCode
            ? null
            : At(at, $"\\{Shown(next.ToString())} is not an escape; write \\\\ for a backslash");
    }

    private string Unquoted(char c)
    {
        var length = _text.AsSpan(_at).IndexOfAny(WordEnds);
        var word = Rest[..(length < 0 ? Rest.Length : length)];
        if (_need == Need.End) return TooMuch();
        if (_close == '\0')
            return At(_at, $"it begins with {Shown(word == "" ? c.ToString() : word)}; JSON begins with {{");
        // After a typographic quote, the text continues to the next plain quote.
        var typographic = _text.AsSpan(_lastStart.._at).IndexOfAny(TypographicQuotes);
        if (_need == Need.Comma && typographic >= 0) return Typographic(_lastStart + typographic);
        if (c is '}' or ']') return At(_at, $"{Missing()} is needed here, not {c}");
        if (_need == Need.Comma && (c is '{' or '[' || word != ""))
            return At(_at, $"a comma is missing before {(word == "" ? c.ToString() : Shown(word))}");
        if (_need == Need.Value && c is '{' or '[') return At(_at, "objects and lists are nested too deeply");
        if (word == "") return At(_at, $"{Needed()} is needed here, not {Shown(c.ToString())}");
        if (_need == Need.Name)
            return DecimalComma(word) ?? At(_at, $"{Shown(word)} has no quotes; write \"{Shown(word)}\"");
        var lower = word.ToLowerInvariant();
        if (lower is "true" or "false" or "null") return At(_at, $"write {lower} instead of {Shown(word)}");
        if (lower is "nan" or "infinity" or "-infinity" or "none" or "undefined")
            return At(_at, $"{Shown(word)} is not a value; write a number, or leave the field out");
        if (IsNumber(word))
            return length > 0
                ? At(_at + length, $"a comma is needed here, not {_text[_at + length]}")
                : CutOff($"{_close}");
        return word.All(d => char.IsAsciiDigit(d) || "+-.eE_".Contains(d, StringComparison.Ordinal))
            ? At(_at, $"{Shown(word)} is not a number; write it like 20 or 0.5")
            : At(_at, $"{Shown(word)} has no quotes; write \"{Shown(word)}\"");
    }

    private static bool IsNumber(string word) =>
        word.All(char.IsAsciiDigit) && (word.Length == 1 || word[0] != '0');

    // In 0,5 the comma ends the value 0, so 5 stands where a name is expected.
    private string? DecimalComma(string word)
    {
        if (_at < 2 || _text[_at - 1] != ',' || !char.IsAsciiDigit(_text[_at - 2])) return null;
        if (!word.All(char.IsAsciiDigit)) return null;
        var start = _at - 2;
        while (start > 0 && (char.IsAsciiDigit(_text[start - 1]) || _text[start - 1] == '-')) start--;
        var whole = _text[start..(_at - 1)];
        return At(start, $"{Shown(whole)},{Shown(word)} has a decimal comma; "
            + $"write {Shown(whole)}.{Shown(word)}");
    }

    private string TooMuch() => At(_at, "the JSON object has ended; remove what follows it");

    private string Needed() => _need switch
    {
        Need.Name => "a name in quotes",
        Need.Value => "a value",
        Need.Comma => "a comma",
        Need.End => "the end",
    };

    private string At(int at, string what)
    {
        var place = TextPlace.Of(_text.AsSpan(0, at));
        return $"is not valid JSON at {place with { Line = place.Line + FirstLine - 1 }}: {what}";
    }

    private static string Shown(string text) => FoundText.Shown(text);

    // Skips whitespace and complete comments.
    private static int Skip(string text, int at)
    {
        while (at < text.Length)
        {
            var rest = text.AsSpan(at);
            var blanks = rest.IndexOfAnyExcept(" \t\r\n");
            if (blanks < 0) return text.Length;
            rest = rest[blanks..];
            at += blanks;
            var isLine = rest.StartsWith("//");
            if (!isLine && !rest.StartsWith("/*")) return at;
            var end = isLine ? rest.IndexOf('\n') : rest[2..].IndexOf("*/");
            if (end < 0) return isLine ? text.Length : at;
            at += isLine ? end : end + 4;
        }

        return at;
    }
}
