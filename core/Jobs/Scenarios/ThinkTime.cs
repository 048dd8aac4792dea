using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A pause after a step, evenly random between the two.</summary>
public sealed record ThinkTime(Duration From, Duration To)
{
    /// <summary>No load is longer.</summary>
    public static readonly Duration Longest = Duration.FromMinutes(30 * 24 * 60);

    /// <summary>Gives the pause when the step is over; null for a range. With it, both ends are zero.
    /// </summary>
    public TextTemplate? Value { get; init; }

    internal Duration Mean => (From + To) / 2;

    /// <summary>Reads both forms of <c>Retry-After</c> (RFC 9110, 10.2.3), and our durations.</summary>
    /// <returns>Null for any other text.</returns>
    internal static Duration? Read(string text, WallTime now)
    {
        text = text.Trim();
        if (text == "") return Duration.Zero;
        if (ConditionSide.NumberOf(text) is { } seconds) return Bounded(seconds);
        if (Duration.TryParse(text, out var length)) return Duration.Shorter(length, Longest);
        return CookieDate.Read(Encoding.UTF8.GetBytes(text)) is { } date
            ? Bounded((date.UnixMilliseconds - now.UnixMilliseconds) / 1000m)
            : null;
    }

    /// <summary>The pauses of so many rounds.</summary>
    internal static Duration Repeated(Duration each, long times) =>
        new((long)Int128.Min((Int128)each.Nanoseconds * times, Longest.Nanoseconds));

    private static Duration Bounded(decimal seconds) =>
        new((long)(Math.Clamp(seconds, 0, Longest.Milliseconds / 1000) * 1_000_000_000));
}
