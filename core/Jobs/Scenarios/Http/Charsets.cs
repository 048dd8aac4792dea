using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Finds a charset by any name that browsers know for it (WHATWG Encoding, 4.2).</summary>
public static class Charsets
{
    internal const int Western = 1252;

    /// <summary>Null if it is unknown.</summary>
    public static Encoding? Find(string name)
    {
        name = name.Trim().ToLowerInvariant();
        return (PageOf(name) ?? CodePagesEncodingProvider.Instance.GetEncoding(name)?.CodePage) is { } page
            ? Of(page)
            : null;
    }

    // Browsers read some charsets as the larger ones that have grown out of them.
    internal static Encoding? Of(int page) => page switch
    {
        65001 => Encoding.UTF8,
        1200 => Encoding.Unicode,
        1201 => Encoding.BigEndianUnicode,
        28591 => Of(Western),
        28599 => Of(1254),
        28601 => Of(874),
        936 => Of(54936),
        51949 => Of(949),
        _ => CodePagesEncodingProvider.Instance.GetEncoding(
            page, EncoderFallback.ReplacementFallback, new DecoderReplacementFallback("\uFFFD")),
    };

    // The names that the runtime does not have, or has for something else.
    private static int? PageOf(string name) => name switch
    {
        "utf-8" or "utf8" or "unicode-1-1-utf-8" or "unicode11utf8" or "unicode20utf8" or "x-unicode20utf8" =>
            65001,
        "utf-16" or "utf-16le" or "ucs-2" or "unicode" or "unicodefeff" or "csunicode" or "iso-10646-ucs-2" =>
            1200,
        "utf-16be" or "unicodefffe" => 1201,
        "us-ascii" or "ascii" or "ansi_x3.4-1968" or "latin1" or "l1" or "cp819" or "ibm819" or "csisolatin1"
            or "iso-ir-100" or "iso_8859-1:1987" => Western,
        "866" or "csibm866" => 866,
        "csiso88596e" or "csiso88596i" or "iso-8859-6-e" or "iso-8859-6-i" or "asmo-708" => 28596,
        "sun_eu_greek" => 28597,
        "csiso88598e" or "csiso88598i" or "iso-8859-8-e" => 28598,
        "koi8_r" => 20866,
        "mac" or "csmacintosh" or "x-mac-roman" => 10000,
        "x-mac-ukrainian" or "x-mac-cyrillic" => 10017,
        "gb_2312" or "x-gbk" => 936,
        "ms932" or "windows-31j" => 932,
        "windows-949" => 949,
        _ => NumberAfter(name, "iso-8859-", "iso8859-", "iso_8859-", "iso8859") is { } part and <= 16
            ? 28590 + part
            : NumberAfter(name, "cp", "x-cp") is { } page and >= 1250 and <= 1258 ? page : null,
    };

    private static int? NumberAfter(string name, params string[] starts)
    {
        foreach (var start in starts)
        {
            if (name.StartsWith(start, StringComparison.Ordinal) && int.TryParse(
                name.AsSpan(start.Length), System.Globalization.NumberStyles.None, null, out var number))
                return number;
        }

        return null;
    }
}
