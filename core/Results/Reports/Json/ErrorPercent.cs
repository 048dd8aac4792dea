using System.Globalization;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Writes the share of errors so that it never looks better than it is.</summary>
/// <remarks>It is rounded up to three digits. It gets more digits where that would make a round number, which
/// may be the limit of a threshold: 1.996% must not read as 2%. The pages have the same rule.</remarks>
public static class ErrorPercent
{
    private const int ScaleMax = 1_000_000;

    public static string Describe(long errors, long requests)
    {
        if (errors > 0 && (Int128)errors * 1000 < requests) return "<0.1%";
        var percent = errors * 100m / requests;
        var scale = percent >= 10 ? 10 : percent >= 1 ? 100 : 1000;
        while (scale < ScaleMax && BecomesRound(percent * scale)) scale *= 10;
        var shown = Math.Ceiling(percent * scale) / scale;
        // It is 100% only without successes.
        if (shown == 100 && errors < requests) return ">99.9%";
        return shown.ToString("0.######", CultureInfo.InvariantCulture) + "%";
    }

    private static bool BecomesRound(decimal digits) =>
        Math.Ceiling(digits) != digits && Math.Ceiling(digits) % 5 == 0;
}
