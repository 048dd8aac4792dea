using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>Bytes as text, and back.</summary>
internal static class Encodings
{
    public static string Base64Url(byte[] bytes) =>
        Convert.ToBase64String(bytes).TrimEnd('=').Replace('+', '-').Replace('/', '_');

    /// <summary>In either alphabet, with or without padding.</summary>
    public static FormulaValue? FromBase64(string text)
    {
        text = text.ReplaceLineEndings("").Trim().Replace('-', '+').Replace('_', '/');
        var bytes = new byte[text.Length];
        if (!Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), bytes, out var count))
            return null;
        return FormulaValue.Of(bytes[..count]);
    }

    public static FormulaValue? FromHex(string text)
    {
        if (text.Length % 2 != 0 || !text.All(char.IsAsciiHexDigit)) return null;
        return FormulaValue.Of(Convert.FromHexString(text));
    }

    /// <summary>All but the unreserved characters of RFC 3986.</summary>
    public static string UrlEncode(string text) => Regex.Replace(text, "[^A-Za-z0-9._~-]+", run =>
        string.Concat(Encoding.UTF8.GetBytes(run.Value).Select(one => $"%{one:X2}")));

    public static string UrlDecode(string text) => Regex.Replace(text, "(%[0-9A-Fa-f]{2})+", run =>
        Encoding.UTF8.GetString(Convert.FromHexString(string.Concat(run.Value.Split('%')))));
}
