using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using System.Xml;
using System.Xml.Linq;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Turns bytes into texts, and texts into numbers and documents, with the runtime's parsers.
/// </summary>
internal static partial class Texts
{
    public static bool SameName(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);

    /// <summary>Null without that header.</summary>
    public static string? Header(SiteRequest request, string name) =>
        request.Header(name) is { } value ? FromHeader(value) : null;

    public static string FromHeader(string bytes) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(bytes));

    public static IEnumerable<string> Headers(SiteResponse response, string name) =>
        response.Headers.Where(header => SameName(header.Name, name)).Select(header => header.Value);

    /// <summary>Null unless it is a number as JSON writes them.</summary>
    public static decimal? Number(string text) =>
        JsonNumber().IsMatch(text) ? decimal.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Null unless all of it is JSON.</summary>
    public static JsonElement? Json(string text)
    {
        // Exceptions are slow, and most texts are plainly something else.
        if (!JsonBeginning().IsMatch(text)) return null;
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Null unless it is well-formed.</summary>
    public static XElement? Xml(string text)
    {
        if (!text.StartsWith('<') || !text.EndsWith('>')) return null;
        try
        {
            using var reader = XmlReader.Create(new StringReader(text));
            return XElement.Load(reader, LoadOptions.PreserveWhitespace);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>Unpacked, and read in its charset. The site has no letter in which Latin-1 differs from
    /// windows-1252.</summary>
    public static string Body(SiteResponse response)
    {
        byte[] bytes = [.. response.Pieces.SelectMany(piece => piece.Bytes)];
        var codings = Headers(response, "Content-Encoding").SelectMany(value => value.Split(", "));
        bytes = codings.Reverse().Aggregate(bytes, Unpacked);
        if (bytes is [0xFF, 0xFE, ..]) return Encoding.Unicode.GetString(bytes.AsSpan(2));
        var type = Headers(response, "Content-Type").FirstOrDefault() ?? "";
        var latin = Encoding.Latin1.GetString(bytes);
        var isLatin = type.Contains("json", StringComparison.Ordinal)
            ? !Utf8.IsValid(bytes)
            : (type + latin).Contains("ISO-8859-1", StringComparison.Ordinal)
                || (type.StartsWith("text/", StringComparison.Ordinal) && !Utf8.IsValid(bytes));
        return isLatin ? latin : Encoding.UTF8.GetString(bytes);
    }

    /// <summary>For a message: in quotes, on one line, and not too long.</summary>
    public static string Shown(string? text) => text is null
        ? "nothing"
        : $"'{(text.Length > 300 ? text[..300] + "..." : text).ReplaceLineEndings("\\n")}'";

    private static byte[] Unpacked(byte[] bytes, string coding)
    {
        using Stream packed = coding switch
        {
            "gzip" => new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress),
            "deflate" => new ZLibStream(new MemoryStream(bytes), CompressionMode.Decompress),
            _ => new BrotliStream(new MemoryStream(bytes), CompressionMode.Decompress),
        };
        using var plain = new MemoryStream();
        packed.CopyTo(plain);
        return plain.ToArray();
    }

    [GeneratedRegex(@"^-?(0|[1-9][0-9]{0,20})(\.[0-9]+)?\z")]
    private static partial Regex JsonNumber();

    [GeneratedRegex("""^\s*([{\["]|(true|false|null|-?(0|[1-9][0-9]*)(\.[0-9]+)?(e[0-9]+)?)\s*$)""")]
    private static partial Regex JsonBeginning();
}
