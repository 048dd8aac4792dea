using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>What the headers of a response allow a browser's cache (RFC 9111).</summary>
/// <param name="Lifetime">For how long it may be used without asking; null if no header says so.</param>
/// <param name="Age">How much of that other caches have used up.</param>
internal readonly record struct Freshness(
    bool MayStore, Duration? Lifetime, Duration Age, bool VariesByCookie)
{
    // RFC 9111, 1.2.2.
    private const long SecondsMax = int.MaxValue;

    /// <param name="now">For a response without a Date.</param>
    public static Freshness Of(ReadOnlySpan<byte> headers, WallTime now)
    {
        var (mayStore, mustAsk, maxAge) = (true, false, (Duration?)null);
        for (var rest = headers; HeaderLines.TryNext(ref rest, "Cache-Control", out var directives);)
        {
            foreach (var range in directives.Split((byte)','))
            {
                var directive = directives[range].Trim(" \t"u8);
                mayStore &= !Ascii.EqualsIgnoreCase(directive, "no-store"u8);
                mustAsk |= Ascii.EqualsIgnoreCase(directive, "no-cache"u8);
                if (directive.Length > 8 && Ascii.EqualsIgnoreCase(directive[..8], "max-age="u8))
                    maxAge ??= ReadSeconds(directive[8..].Trim((byte)'"'));
            }
        }

        // Chromium heeds this header of requests in responses too.
        mustAsk |= Lists(headers, "Pragma", "no-cache"u8);
        var lifetime = mustAsk ? Duration.Zero : maxAge ?? ReadExpiry(headers, now);
        return new(
            mayStore && !Lists(headers, "Vary", "*"u8), lifetime, ReadSeconds(First(headers, "Age")),
            Lists(headers, "Vary", "cookie"u8));
    }

    /// <summary>The lifetime that browsers give a response that names none.</summary>
    public static Duration Guess(int status, ReadOnlySpan<byte> headers, WallTime now)
    {
        if (status is 301 or 308) return Duration.FromSeconds(SecondsMax);
        return status == 200 && CookieDate.Read(First(headers, "Last-Modified")) is { } changed
            ? Between(changed, DateOf(headers, now)) / 10
            : Duration.Zero;
    }

    // A date that cannot be read, such as 0, is in the past.
    private static Duration? ReadExpiry(ReadOnlySpan<byte> headers, WallTime now)
    {
        var rest = headers;
        if (!HeaderLines.TryNext(ref rest, "Expires", out var text)) return null;
        return CookieDate.Read(text) is { } end ? Between(DateOf(headers, now), end) : Duration.Zero;
    }

    private static Duration Between(WallTime from, WallTime to) =>
        Duration.FromSeconds(Math.Clamp((to.UnixMilliseconds - from.UnixMilliseconds) / 1000, 0, SecondsMax));

    private static WallTime DateOf(ReadOnlySpan<byte> headers, WallTime now) =>
        CookieDate.Read(First(headers, "Date")) ?? now;

    private static Duration ReadSeconds(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || text.ContainsAnyExceptInRange((byte)'0', (byte)'9')) return Duration.Zero;
        var fits = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        return Duration.FromSeconds(fits ? seconds : SecondsMax);
    }

    private static ReadOnlySpan<byte> First(ReadOnlySpan<byte> headers, string name) =>
        HeaderLines.TryNext(ref headers, name, out var value) ? value : default;

    private static bool Lists(ReadOnlySpan<byte> headers, string name, ReadOnlySpan<byte> word)
    {
        while (HeaderLines.TryNext(ref headers, name, out var words))
            foreach (var range in words.Split((byte)','))
                if (Ascii.EqualsIgnoreCase(words[range].Trim(" \t"u8), word)) return true;
        return false;
    }
}
