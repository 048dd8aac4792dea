using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Reads the date of an Expires attribute, which servers write in many ways (RFC 6265, 5.1.1).
/// </summary>
public static class CookieDate
{
    private static ReadOnlySpan<byte> Months => "janfebmaraprmayjunjulaugsepoctnovdec"u8;

    /// <summary>Null if the text is no date.</summary>
    public static WallTime? Read(ReadOnlySpan<byte> text)
    {
        var (time, day, month, year) = ((int?)null, (int?)null, (int?)null, (int?)null);
        while (!text.IsEmpty)
        {
            var length = 0;
            while (length < text.Length && !IsDelimiter(text[length])) length++;
            var token = text[..length];
            text = text[Math.Min(length + 1, text.Length)..];
            if (time is null && (time = SecondsOf(token)) is not null) continue;
            if (day is null && (day = NumberOf(token, 1, 2, out _)) is not null) continue;
            if (month is null && (month = MonthOf(token)) is not null) continue;
            year ??= NumberOf(token, 2, 4, out _);
        }

        if (time is not >= 0 || day is not >= 1 || month is null || year is null) return null;
        if (year < 100) year += year < 70 ? 2000 : 1900;
        if (year < 1601 || day > DateTime.DaysInMonth(year.Value, month.Value)) return null;
        var midnight = new DateTimeOffset(year.Value, month.Value, day.Value, 0, 0, 0, TimeSpan.Zero);
        return new WallTime(midnight.ToUnixTimeMilliseconds() + (time.Value * 1000));
    }

    private static bool IsDelimiter(byte b) =>
        b is 0x09 or (>= 0x20 and <= 0x2F) or (>= 0x3B and <= 0x40) or (>= 0x5B and <= 0x60)
            or (>= 0x7B and <= 0x7E);

    // Since midnight; negative for what has the form of a time and is none, such as 25:00:00.
    private static int? SecondsOf(ReadOnlySpan<byte> token)
    {
        if (NumberOf(token, 1, 2, out token) is not { } hour || !token.StartsWith((byte)':')) return null;
        if (NumberOf(token[1..], 1, 2, out token) is not { } minute) return null;
        if (!token.StartsWith((byte)':') || NumberOf(token[1..], 1, 2, out _) is not { } second) return null;
        return hour > 23 || minute > 59 || second > 59 ? -1 : (hour * 3600) + (minute * 60) + second;
    }

    private static int? NumberOf(
        ReadOnlySpan<byte> token, int digitsMin, int digitsMax, out ReadOnlySpan<byte> rest)
    {
        var digits = token.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        if (digits < 0) digits = token.Length;
        rest = token[digits..];
        if (digits < digitsMin || digits > digitsMax) return null;
        var number = 0;
        foreach (var digit in token[..digits]) number = (number * 10) + digit - '0';
        return number;
    }

    private static int? MonthOf(ReadOnlySpan<byte> token)
    {
        for (var month = 0; month < 12 && token.Length >= 3; month++)
            if (Ascii.EqualsIgnoreCase(token[..3], Months.Slice(3 * month, 3))) return month + 1;
        return null;
    }
}
