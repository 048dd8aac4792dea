using System.Buffers;
using System.Net;
using System.Security;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Where a text stands, which says how values in it are escaped.</summary>
internal enum TextPlace : byte
{
    Plain,
    Url,

    /// <summary>The value of one field.</summary>
    Form,

    /// <summary>A whole form that its user has encoded.</summary>
    WrittenForm,
    Json,
    Xml,
}

/// <summary>A text of a request in bytes, with values escaped for their place.</summary>
internal sealed class PlacedText
{
    private static readonly SearchValues<char> Unreserved = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~");

    private readonly (byte[]? Text, int Slot, TextPlace Place)[] _parts;

    public PlacedText(SlotText text, TextPlace place)
    {
        _parts = new (byte[]?, int, TextPlace)[text.Parts.Length];
        // Whether a value here is a text. Elsewhere it is a piece of the document, such as a JSON number.
        var isInText = place is TextPlace.Url or TextPlace.Form;
        for (var i = 0; i < _parts.Length; i++)
        {
            var part = text.Parts[i];
            var at = isInText ? place : TextPlace.Plain;
            var known = part.Text is null ? null
                : part.IsValue ? Escaped(part.Text, at) : AsWritten(part.Text, place);
            _parts[i] = (known is null ? null : Encoding.UTF8.GetBytes(known), part.Slot, at);
            if (!part.IsValue) isInText = IsInTextAfter(part.Text!, place, isInText);
        }

        if (_parts.All(part => part.Text is not null)) Fixed = [.. _parts.SelectMany(part => part.Text!)];
    }

    /// <summary>Bytes as they are.</summary>
    public PlacedText(byte[] bytes) => (_parts, Fixed) = ([], bytes);

    /// <summary>The text, if it has no values.</summary>
    public byte[]? Fixed { get; }

    public void WriteTo(ByteBuffer buffer, IReadOnlyList<string> values)
    {
        if (Fixed is not null)
        {
            buffer.Add(Fixed);
            return;
        }

        foreach (var (text, slot, place) in _parts)
        {
            if (text is not null) buffer.Add(text);
            else buffer.Add(Escaped(values[slot], place));
        }
    }

    // Texts of a URL stay as their user wrote them, but for what no request can have; fields of forms are
    // texts.
    private static string AsWritten(string text, TextPlace place) => place switch
    {
        TextPlace.Url => RequestTarget.Encoded(text),
        TextPlace.Form => WebUtility.UrlEncode(text),
        TextPlace.Json or TextPlace.Plain or TextPlace.WrittenForm or TextPlace.Xml => text,
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {place}"),
    };

    private static bool IsInTextAfter(string written, TextPlace place, bool isInText) => place switch
    {
        TextPlace.Json => IsQuotedAfter(written, isInText),
        TextPlace.WrittenForm => IsBetween(written, ["="], ["&"], isInText),
        TextPlace.Xml => IsBetween(written, ["<", "]]>"], ["<![CDATA["], isInText),
        TextPlace.Plain or TextPlace.Url or TextPlace.Form => isInText,
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {place}"),
    };

    // Whether the last of these marks begins a text.
    private static bool IsBetween(string written, string[] begins, string[] ends, bool wasBetween)
    {
        var begin = begins.Max(mark => written.LastIndexOf(mark, StringComparison.Ordinal));
        var end = ends.Max(mark => written.LastIndexOf(mark, StringComparison.Ordinal));
        return begin < 0 && end < 0 ? wasBetween : begin > end;
    }

    // Whether a JSON text goes on after this part of the document.
    private static bool IsQuotedAfter(string json, bool isQuoted)
    {
        for (var i = 0; i < json.Length; i++)
        {
            if (json[i] == '\\') i++;
            else if (json[i] == '"') isQuoted = !isQuoted;
        }

        return isQuoted;
    }

    /// <summary>A value as a part of the text around it.</summary>
    public static string Escaped(string value, TextPlace place) => place switch
    {
        TextPlace.Url => value.AsSpan().ContainsAnyExcept(Unreserved) ? Uri.EscapeDataString(value) : value,
        TextPlace.Form or TextPlace.WrittenForm => WebUtility.UrlEncode(value),
        // A value that is an element itself stays one.
        TextPlace.Xml => value.AsSpan().Trim() is ['<', .., '>'] ? value : SecurityElement.Escape(value),
        TextPlace.Json =>
            JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString(),
        TextPlace.Plain => value,
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {place}"),
    };
}
