using System.Collections.Immutable;
using System.Globalization;

namespace Hyperscale.Det.Kernel.Settings;

/// <summary>How operators type one kind of values.</summary>
internal sealed record SettingSyntax<TValue>(
    string Grammar, Func<string, TValue?> Parse, Func<TValue, string> Write)
    where TValue : struct;

internal static class SettingSyntax
{
    public static readonly SettingSyntax<int> Whole = new(
        "a whole number",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var one) ? one : null,
        value => value.ToString(CultureInfo.InvariantCulture));

    public static readonly SettingSyntax<double> Real = new(
        "a number",
        text =>
            double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var one)
            && double.IsFinite(one) ? one : null,
        value => value.ToString(CultureInfo.InvariantCulture));

    /// <summary>A plain number means seconds.</summary>
    public static readonly SettingSyntax<Duration> Time = new(
        $"{Duration.Grammar},", text => Duration.TryParse(text, out var one) ? one : null, WriteTime);

    private static readonly ImmutableArray<(string Name, long Seconds)> Units =
        [("d", 86_400), ("h", 3600), ("m", 60)];

    // With one unit: 30d, and not 4w2d.
    private static string WriteTime(Duration time) => Units
        .Where(unit => time > Duration.Zero && time.Nanoseconds % (unit.Seconds * 1_000_000_000) == 0)
        .Select(unit => string.Create(
            CultureInfo.InvariantCulture, $"{time.Milliseconds / 1000 / unit.Seconds}{unit.Name}"))
        .FirstOrDefault($"{time}");
}
