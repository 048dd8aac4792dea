using System.Buffers;
using System.Security;
using System.Xml;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Writes a value so that a parser of the text around it reads the same value.</summary>
internal static class ValueEscapes
{
    private static readonly SearchValues<char> Unreserved = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~");

    private static readonly SearchValues<char> MarksOfCsv = SearchValues.Create("\",;\t\r\n");

    public static string InUrl(string value) =>
        value.AsSpan().ContainsAnyExcept(Unreserved) ? Uri.EscapeDataString(value) : value;

    /// <summary>In a list of JSON, where a value can be several elements.</summary>
    public static string AsJsonElements(string value) =>
        value.Contains(',', StringComparison.Ordinal) && JsonValues.IsJson($"[{value}]")
            ? value
            : JsonValues.AsJson(value);

    /// <summary>Between tags, where a value that is made of elements stays so.</summary>
    public static string InElement(string value) => AreElements(value) ? value : InXmlText(value);

    // Parsers turn a written return into a line feed. Older HTML has no name for an apostrophe.
    public static string InXmlText(string value) => SecurityElement.Escape(value)
        .Replace("&apos;", "&#39;", StringComparison.Ordinal)
        .Replace("\r", "&#13;", StringComparison.Ordinal);

    // Parsers turn written line breaks and tabs of an attribute into blanks.
    public static string InAttribute(string value) => InXmlText(value)
        .Replace("\n", "&#10;", StringComparison.Ordinal).Replace("\t", "&#9;", StringComparison.Ordinal);

    // Parsers turn a return into a line feed here too, so it stands outside.
    public static string InCData(string value) => value
        .Replace("]]>", "]]]]><![CDATA[>", StringComparison.Ordinal)
        .Replace("\r", "]]>&#13;<![CDATA[", StringComparison.Ordinal);

    public static string InGraphQlBlock(string value) =>
        value.Replace("\"\"\"", "\\\"\"\"", StringComparison.Ordinal);

    public static string InCsvQuotes(string value) => value.Replace("\"", "\"\"", StringComparison.Ordinal);

    public static string AsCsvField(string value) =>
        value.AsSpan().ContainsAny(MarksOfCsv) ? $"\"{InCsvQuotes(value)}\"" : value;

    // RFC 9110, 5.6.4.
    public static string InHeaderQuotes(string value) => value
        .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);

    // A value that a server has set must go back as it is, and it cannot have a semicolon.
    public static string InCookie(string value) => value.Replace(";", "%3B", StringComparison.Ordinal);

    private static bool AreElements(string value)
    {
        if (value.AsSpan().Trim() is not ['<', .., '>']) return false;
        // The text around it can declare its prefixes.
        using var reader = new XmlTextReader(new StringReader($"<a>{value}</a>"))
        {
            Namespaces = false,
            DtdProcessing = DtdProcessing.Prohibit,
            XmlResolver = null,
        };
        try
        {
            reader.Read();
            reader.Skip();
            return reader.EOF;
        }
        catch (XmlException)
        {
            return false;
        }
    }
}
