using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>Writes a time in UTC: in a format with a name, or by a pattern such as <c>dd.MM.yyyy</c>.
/// </summary>
public sealed record TimeFormat
{
    public const string Grammar = "unix, unixMs, iso, date, http, or a pattern of yyyy, yy, MMM, MM, M, dd, "
        + "d, EEE, HH, H, mm, ss and SSS with other letters in single quotes";

    // The framework's calendar has the years 1 to 9999.
    private const long UnixMillisecondsMin = -62_135_596_800_000;
    private const long UnixMillisecondsMax = 253_402_300_799_999;

    // In the framework's notation; null for unix and unixMs.
    [NotInFingerprint("follows from Written")]
    private readonly string? _format;

    private TimeFormat(string written, string? format) => (Written, _format) = (written, format);

    /// <summary>As the job file has it.</summary>
    public string Written { get; }

    /// <summary>Null if the text is neither the name of a format nor a pattern.</summary>
    public static TimeFormat? TryParse(string written)
    {
        if (written is "unix" or "unixMs") return new TimeFormat(written, null);
        var format = TranslatePattern(written switch
        {
            "iso" => "yyyy-MM-ddTHH:mm:ssZ",
            "date" => "yyyy-MM-dd",
            "http" => "EEE, dd MMM yyyy HH:mm:ss 'GMT'",
            _ => written,
        });
        return format is null ? null : new TimeFormat(written, format);
    }

    public bool Equals(TimeFormat? other) => Written == other?.Written;

    public override int GetHashCode() => Written.Length;

    public string Of(WallTime time)
    {
        var milliseconds = Math.Clamp(time.UnixMilliseconds, UnixMillisecondsMin, UnixMillisecondsMax);
        var date = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        return Written switch
        {
            "unix" => date.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
            "unixMs" => milliseconds.ToString(CultureInfo.InvariantCulture),
            _ => date.ToString(_format, CultureInfo.InvariantCulture),
        };
    }

    /// <summary>Null if the pattern is invalid or has no field.</summary>
    private static string? TranslatePattern(string pattern)
    {
        if (pattern.Any(char.IsControl)) return null;
        var format = new StringBuilder();
        var hasField = false;
        for (int at = 0, end; at < pattern.Length; at = end)
        {
            var first = pattern[at];
            if (first == '\'')
            {
                end = pattern.IndexOf('\'', at + 1) + 1;
                if (end == 0) return null;
                AppendLiteral(format, pattern[(at + 1)..(end - 1)]);
                continue;
            }

            end = at + 1;
            while (end < pattern.Length && pattern[end] == first) end++;
            // ISO 8601 has T and Z, so they need no quotes. A % is a field of strftime.
            var isField = first == '%' || (char.IsAsciiLetter(first) && first is not ('T' or 'Z'));
            if (!isField)
            {
                AppendLiteral(format, pattern[at..end]);
                continue;
            }

            if (TranslateField(pattern[at..end]) is not { } field) return null;
            // The empty quotes end the field, because d alone and dd before ddd mean something else.
            format.Append(field).Append("''");
            hasField = true;
        }

        return hasField ? format.ToString() : null;
    }

    private static string? TranslateField(string field) => field switch
    {
        "yyyy" or "yy" or "MMM" or "MM" or "M" or "dd" or "d" or "HH" or "H" or "mm" or "ss" => field,
        "EEE" => "ddd",
        "SSS" => "fff",
        _ => null,
    };

    private static void AppendLiteral(StringBuilder format, string text)
    {
        foreach (var letter in text) format.Append('\\').Append(letter);
    }
}
