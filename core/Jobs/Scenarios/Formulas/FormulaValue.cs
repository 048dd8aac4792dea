using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>A text. Numbers, lists and objects are texts in JSON.</summary>
/// <param name="Raw">The bytes that the text stands for, as those of a digest; null for its own.</param>
/// <param name="Fault">Why there is no value. It quotes none, because a value can be a secret.</param>
internal readonly record struct FormulaValue(string Text, byte[]? Raw = null, string? Fault = null)
{
    public ValueKind Kind { get; init; }

    public TypedValue Typed => new(Text, Kind);

    /// <summary>Whether its fault is that a list or an object lacks a part.</summary>
    public bool IsMissing { get; init; }

    /// <summary>Whether its parts are bytes. Those of a digest are its hexadecimal digits.</summary>
    public bool IsBytes => Raw is not null && Text.Length <= Raw.Length;

    /// <summary>Whether its text has lost some of its bytes.</summary>
    public bool IsBinary => IsBytes && Text.Contains('\uFFFD', StringComparison.Ordinal)
        && !Encoding.UTF8.GetBytes(Text).AsSpan().SequenceEqual(Raw);

    public byte[] Bytes => Raw ?? Encoding.UTF8.GetBytes(Text);

    public decimal? Number =>
        decimal.TryParse(Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    public int? Whole => Number is { } n && n == decimal.Truncate(n) && Math.Abs(n) < 1 << 30 ? (int)n : null;

    public static FormulaValue NoText => Failed("a value has bytes that are no text; use base64 or hex");

    public static implicit operator FormulaValue(string text) => new(text);

    public static FormulaValue Of(decimal number) =>
        OfJson(number.ToString("0.############################", CultureInfo.InvariantCulture));

    public static FormulaValue Of(TypedValue value) => new(value.Text) { Kind = value.Kind };

    public static FormulaValue OfJson(string json) => new(json) { Kind = ValueKind.Json };

    public static FormulaValue OfString(string text) => new(text) { Kind = ValueKind.Quoted };

    public static FormulaValue Of(byte[] bytes) => new(Encoding.UTF8.GetString(bytes), bytes);

    public static FormulaValue Failed(string fault) => new("", Fault: fault);
}
