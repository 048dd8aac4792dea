using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The lexical rules of the Prometheus text format 0.0.4.</summary>
public static class PrometheusText
{
    /// <summary>A metric or label name: what is not allowed in one becomes an underscore.</summary>
    public static string Name(string name)
    {
        var result = new StringBuilder(name.Length);
        foreach (var c in name) result.Append(char.IsAsciiLetterOrDigit(c) || c == '_' ? c : '_');
        if (result.Length == 0 || char.IsAsciiDigit(result[0])) result.Insert(0, '_');
        return result.ToString();
    }

    /// <summary>The name of a metric of OpenTelemetry.</summary>
    public static string Name(string name, string? unit, bool isCounter) =>
        Name(name) + (unit == "By" ? "_bytes" : unit == "s" ? "_seconds" : "") + (isCounter ? "_total" : "");

    public static void WriteHead(StringBuilder text, string name, string type, string help) =>
        text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {Help(help)}\n# TYPE {name} {type}\n");

    public static void WriteLine(StringBuilder text, string name, string labels, double value) =>
        text.Append(CultureInfo.InvariantCulture, $"{name}{labels} {Value(value)}\n");

    /// <param name="upTo">How many values are at most each bound, and then how many there are.</param>
    public static void WriteHistogram(
        StringBuilder text, string name, string labels, IReadOnlyList<double> bounds,
        IReadOnlyList<long> upTo, double sum)
    {
        var start = labels.Length == 0 ? "{" : $"{labels[..^1]},";
        foreach (var (bound, count) in bounds.Append(double.PositiveInfinity).Zip(upTo))
            WriteLine(text, $"{name}_bucket", $"{start}le=\"{Value(bound)}\"}}", count);
        WriteLine(text, $"{name}_sum", labels, sum);
        WriteLine(text, $"{name}_count", labels, upTo[^1]);
    }

    /// <summary>A label set in braces, sorted by name; empty without labels.</summary>
    public static string Labels(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (tags.Length == 0) return "";
        var sorted = tags.ToArray();
        Array.Sort(sorted, (a, b) => string.CompareOrdinal(a.Key, b.Key));
        var result = new StringBuilder("{");
        foreach (var (name, value) in sorted)
        {
            if (result.Length > 1) result.Append(',');
            var text = Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
            result.Append(Name(name)).Append("=\"").Append(LabelValue(text)).Append('"');
        }

        return result.Append('}').ToString();
    }

    /// <summary>A label's value: backslash, quote and line feed are escaped.</summary>
    public static string LabelValue(string value) => value
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    /// <summary>A help text: backslash and line feed are escaped.</summary>
    public static string Help(string text) => text
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    public static string Value(double value) => value switch
    {
        double.PositiveInfinity => "+Inf",
        double.NegativeInfinity => "-Inf",
        double.NaN => "NaN",
        _ => value.ToString("R", CultureInfo.InvariantCulture),
    };
}
