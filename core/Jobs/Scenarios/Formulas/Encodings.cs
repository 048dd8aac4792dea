using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>Bytes as text, and back.</summary>
internal static class Encodings
{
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

    // Uri.UnescapeDataString would leave invalid bytes encoded.
    public static string UrlDecode(string text) => Regex.Replace(text, "(%[0-9A-Fa-f]{2})+", run =>
        Encoding.UTF8.GetString(Convert.FromHexString(string.Concat(run.Value.Split('%')))));
}
