using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Writes a time in UTC: in a format with a name, or by a pattern such as <c>dd.MM.yyyy</c>.
/// </summary>
public sealed record TimeFormat
{
    public const string Grammar = "unix, unixMs, iso, date, http, or a pattern of yyyy, yy, MMM, MM, M, dd, "
        + "d, EEE, HH, H, mm, ss and SSS with other letters in single quotes";

    private const long DayMilliseconds = 86_400_000;
    private const string Months = "JanFebMarAprMayJunJulAugSepOctNovDec";

    // 1 January 1970 was a Thursday.
    private const string Weekdays = "ThuFriSatSunMonTueWed";

    private static readonly ImmutableArray<string> Fields =
        ["yyyy", "yy", "MMM", "MM", "M", "dd", "d", "EEE", "HH", "H", "mm", "ss", "SSS"];

    [NotInFingerprint("follows from Written")]
    private readonly ImmutableArray<(string Text, bool IsField)> _parts;

    private TimeFormat(string written, ImmutableArray<(string, bool)> parts) =>
        (Written, _parts) = (written, parts);

    /// <summary>As the job file has it.</summary>
    public string Written { get; }

    /// <summary>Null if the text is neither the name of a format nor a pattern.</summary>
    public static TimeFormat? TryParse(string written)
    {
        if (written is "unix" or "unixMs") return new TimeFormat(written, [(written, true)]);
        var parts = PartsOf(written switch
        {
            "iso" => "yyyy-MM-ddTHH:mm:ssZ",
            "date" => "yyyy-MM-dd",
            "http" => "EEE, dd MMM yyyy HH:mm:ss 'GMT'",
            _ => written,
        });
        return parts?.Exists(part => part.IsField) == true ? new TimeFormat(written, [.. parts]) : null;
    }

    public bool Equals(TimeFormat? other) => Written == other?.Written;

    public override int GetHashCode() => Written.Length;

    public string Of(WallTime time)
    {
        var ofDay = Rest(time.UnixMilliseconds, DayMilliseconds);
        var days = (time.UnixMilliseconds - ofDay) / DayMilliseconds;
        var (year, month, day) = DateOf(days);
        var text = new StringBuilder();
        foreach (var (part, isField) in _parts)
            text.Append(!isField ? part : part switch
            {
                "unix" => Digits((days * 86_400) + (ofDay / 1000), 1),
                "unixMs" => Digits(time.UnixMilliseconds, 1),
                "yyyy" => Digits(year, 4),
                "yy" => Digits(year % 100, 2),
                "MMM" => Months.Substring(3 * (month - 1), 3),
                "MM" or "M" => Digits(month, part.Length),
                "dd" or "d" => Digits(day, part.Length),
                "EEE" => Weekdays.Substring(3 * (int)Rest(days, 7), 3),
                "HH" or "H" => Digits(ofDay / 3_600_000, part.Length),
                "mm" => Digits(ofDay / 60_000 % 60, 2),
                "ss" => Digits(ofDay / 1000 % 60, 2),
                _ => Digits(ofDay % 1000, 3),
            });
        return text.ToString();
    }

    private static List<(string Text, bool IsField)>? PartsOf(string pattern)
    {
        if (pattern.Any(char.IsControl)) return null;
        var parts = new List<(string, bool)>();
        for (int at = 0, end; at < pattern.Length; at = end)
        {
            var first = pattern[at];
            if (first == '\'')
            {
                end = pattern.IndexOf('\'', at + 1) + 1;
                if (end == 0) return null;
                parts.Add((pattern[(at + 1)..(end - 1)], false));
                continue;
            }

            end = at + 1;
            while (end < pattern.Length && pattern[end] == first) end++;
            // ISO 8601 has T and Z, so they need no quotes. A % is a field of strftime.
            var isField = first == '%' || (char.IsAsciiLetter(first) && first is not ('T' or 'Z'));
            if (isField && !Fields.Contains(pattern[at..end])) return null;
            parts.Add((pattern[at..end], isField));
        }

        return parts;
    }

    /// <param name="days">Since 1 January 1970.</param>
    private static (long Year, int Month, long Day) DateOf(long days)
    {
        var year = 1970 + (days / 365);
        while (DaysBefore(year) > days) year--;
        while (DaysBefore(year + 1) <= days) year++;
        var (month, day) = (1, days - DaysBefore(year));
        for (; day >= DaysOf(year, month); month++) day -= DaysOf(year, month);
        return (year, month, day + 1);
    }

    private static long DaysBefore(long year) =>
        (365 * (year - 1970)) + LeapYearsUpTo(year - 1) - LeapYearsUpTo(1969);

    private static long LeapYearsUpTo(long year) => (year / 4) - (year / 100) + (year / 400);

    private static long DaysOf(long year, int month) => month switch
    {
        2 => 28 + LeapYearsUpTo(year) - LeapYearsUpTo(year - 1),
        4 or 6 or 9 or 11 => 30,
        _ => 31,
    };

    private static long Rest(long number, long divisor) => ((number % divisor) + divisor) % divisor;

    private static string Digits(long number, int width) =>
        number.ToString(CultureInfo.InvariantCulture).PadLeft(width, '0');
}
