namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>Decodes bytes that are written as text. Each method returns null for an invalid text.</summary>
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
}
