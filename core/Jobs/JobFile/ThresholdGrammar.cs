using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>The text form of a threshold: <c>metric operator number</c>, for example
/// <c>p95Ms &lt; 200</c>.</summary>
/// <remarks>The number is not negative and has at most six decimals. For rates of errors, drops and checks it
/// is between 0 and 1. The letter case of the metric does not count. A phase can stand before a
/// metric in milliseconds: <c>waiting.p95Ms</c>.</remarks>
public static class ThresholdGrammar
{
    private const decimal LimitMax = 1_000_000_000_000m;

    private static readonly ImmutableArray<(string Text, ThresholdMetric Metric)> Metrics =
    [
        ("p50Ms", ThresholdMetric.P50Ms), ("p95Ms", ThresholdMetric.P95Ms), ("p99Ms", ThresholdMetric.P99Ms),
        ("maxMs", ThresholdMetric.MaxMs), ("errorRate", ThresholdMetric.ErrorRate),
        ("requests", ThresholdMetric.Requests), ("rate", ThresholdMetric.Rate),
        ("avgMs", ThresholdMetric.AvgMs), ("minMs", ThresholdMetric.MinMs),
        ("dropped", ThresholdMetric.Dropped), ("dropRate", ThresholdMetric.DropRate),
        ("checkRate", ThresholdMetric.CheckRate), ("iterationErrorRate", ThresholdMetric.IterationErrorRate),
        ("errors", ThresholdMetric.Errors),
    ];

    // Longer operators come first.
    private static readonly ImmutableArray<(string Text, ThresholdOperator Operator)> Operators =
    [
        ("<=", ThresholdOperator.AtMost), (">=", ThresholdOperator.AtLeast),
        ("<", ThresholdOperator.Below), (">", ThresholdOperator.Above),
    ];

    private static ImmutableArray<string> MetricNames => [.. Metrics.Select(m => m.Text)];

    /// <summary>Reads a threshold. If it is invalid, says what to use instead.</summary>
    public static bool TryRead(string text, [NotNullWhen(true)] out Threshold? threshold, out string allowed)
    {
        threshold = null;
        text = WithDecimalPoint(text);
        var rest = text.AsSpan().Trim();
        var letters = 0;
        while (letters < rest.Length && (char.IsAsciiLetterOrDigit(rest[letters]) || rest[letters] == '.'))
            letters++;
        var name = rest[..letters].ToString();
        rest = rest[letters..].TrimStart();
        allowed = "metric, operator and number, such as p95Ms < 200";
        if (name.Length == 0 || rest.IsEmpty) return false;
        if (!TryPhase(ref name, out var phase, out allowed)) return false;
        var metric = Metrics.FirstOrDefault(m => m.Text.Equals(name, StringComparison.OrdinalIgnoreCase));
        var perMillion = 0;
        if (metric.Text is null && TryPercentile(name, out perMillion))
            metric = ($"p{name[1..^2]}Ms", ThresholdMetric.PercentileMs);
        if (metric.Text is null && TryPercentile($"{name}Ms", out _))
            allowed = $"p{name[1..]}Ms, which is in milliseconds";
        if (metric.Text is null) return false;
        if (phase is not null && !metric.Text.EndsWith("Ms", StringComparison.Ordinal)) return false;
        allowed = "a condition with <, <=, > or >=";
        if (!TryOperator(ref rest, out var comparison)) return false;
        allowed = LimitFault(rest.Trim(), metric.Metric, out var limit) ?? "";
        if (allowed != "") return false;
        var start = phase is { } known ? $"{PhaseNames.Of(known)}." : "";
        threshold = new Threshold(
            metric.Metric, comparison, limit, $"{start}{metric.Text}{text.Trim()[letters..]}")
        {
            PerMillion = perMillion,
            Phase = phase,
        };
        return true;
    }

    /// <summary>Reads a condition on a metric of a script. Its unit is the script's, so <c>Ms</c> may be left
    /// out.</summary>
    public static bool TryReadOwn(
        string text, [NotNullWhen(true)] out Threshold? threshold, out string allowed)
    {
        threshold = null;
        text = WithDecimalPoint(text).Trim();
        var name = string.Concat(text.TakeWhile(c => char.IsAsciiLetterOrDigit(c) || c == '.'));
        bool Is(string word) => name.Equals(word, StringComparison.OrdinalIgnoreCase);
        var usual = Is("values") || Is("sum") ? "requests"
            : name.EndsWith("ms", StringComparison.OrdinalIgnoreCase) ? name
            : $"{name}Ms";
        // For k6, count is the sum of a Counter. Taken as the number of values, it would pass wrongly.
        allowed = Is("count")
            ? "sum for the value of a Counter, or values for how many values the script has added"
            : "a condition on sum, avg, min, max, a percentile or the number of values, such as p95 < 200";
        if (Is("count") || !TryRead($"{usual} > 0", out var kind, out _) || kind.Phase is not null)
            return false;
        if (!TryRead($"{usual} {text[name.Length..]}", out var read, out var fault))
        {
            allowed = text == name ? allowed : fault;
            return false;
        }

        threshold = read with { Text = text, Metric = Is("sum") ? ThresholdMetric.Sum : read.Metric };
        return true;
    }

    // A program in German writes 0,01 and p99,9Ms. Only a limit such as 1,000 could mean two things.
    private static string WithDecimalPoint(string text)
    {
        var limitAt = text.LastIndexOfAny(['<', '>', '=']) + 1;
        var limit = text[limitAt..];
        var isClear = limit.Trim().Split(',') is ["0", [_, ..]] or [[_, ..], { Length: not (0 or 3) }];
        return text[..limitAt].Replace(',', '.') + (isClear ? limit.Replace(',', '.') : limit);
    }

    // Takes the phase off the name, and says which metrics may follow. The dot of p99.9Ms follows a digit.
    private static bool TryPhase(ref string name, out Phase? phase, out string allowed)
    {
        phase = null;
        allowed = $"a condition on one of {FoundText.Listed(MetricNames)}, or another percentile such as "
            + "p99.9Ms";
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        var first = dot < 0 ? name : name[..dot];
        foreach (var known in PhaseNames.Timed)
            if (PhaseNames.Of(known).Equals(first, StringComparison.OrdinalIgnoreCase)) phase = known;
        if (phase is { } found)
        {
            name = name[(dot + 1)..];
            allowed = $"a metric in milliseconds after the phase, such as {PhaseNames.Of(found)}.p95Ms";
            return true;
        }

        if (dot <= 0 || !first.All(char.IsAsciiLetter)) return true;
        allowed = $"one of {FoundText.Listed([.. PhaseNames.Timed.Select(PhaseNames.Of)])} before the dot";
        return false;
    }

    // With up to four decimals, such as 99.99.
    private static bool TryPercentile(string name, out int perMillion)
    {
        perMillion = 0;
        if (name.Length < 4 || name[0] is not ('p' or 'P')) return false;
        if (!name.EndsWith("ms", StringComparison.OrdinalIgnoreCase)) return false;
        var isNumber = decimal.TryParse(
            name.AsSpan(1, name.Length - 3), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture,
            out var percent);
        if (!isNumber || percent > 100) return false;
        perMillion = (int)(percent * 10_000);
        return perMillion == percent * 10_000;
    }

    private static bool TryOperator(ref ReadOnlySpan<char> text, out ThresholdOperator comparison)
    {
        foreach (var (symbol, candidate) in Operators)
        {
            if (!text.StartsWith(symbol)) continue;
            text = text[symbol.Length..];
            comparison = candidate;
            return true;
        }

        comparison = default;
        return false;
    }

    private static string? LimitFault(ReadOnlySpan<char> text, ThresholdMetric metric, out long millionths)
    {
        millionths = 0;
        var isNumber = decimal.TryParse(
            text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        if ((number > 1 || text.EndsWith('%')) && ShareName(metric) is { } name)
            return $"{name} from 0 to 1, such as 0.01 for one in a hundred";
        if (!isNumber) return "a number of 0 or more, such as 200 or 0.01";
        var point = text.IndexOf('.');
        if (point >= 0 && text.Length - point > 7) return "a number with at most six decimals";
        if (number > LimitMax) return "a number of at most 1000000000000";
        millionths = (long)(number * 1_000_000);
        return null;
    }

    private static string? ShareName(ThresholdMetric metric) => metric switch
    {
        ThresholdMetric.ErrorRate => "an errorRate",
        ThresholdMetric.DropRate => "a dropRate",
        ThresholdMetric.CheckRate => "a checkRate",
        ThresholdMetric.IterationErrorRate => "an iterationErrorRate",
        _ => null,
    };
}
