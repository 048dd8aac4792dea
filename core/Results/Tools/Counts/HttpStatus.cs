using System.Globalization;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>Names errors as the load generator does.</summary>
internal static class HttpStatus
{
    /// <summary>Null for the statuses from 100 to 399, which are successes.</summary>
    public static string? ErrorOf(string status) =>
        int.TryParse(status, NumberStyles.None, CultureInfo.InvariantCulture, out var code)
        && code is >= 100 and < 400
            ? null
            : $"status {status}";

    public static bool IsRedirect(string status) =>
        int.TryParse(status, NumberStyles.None, CultureInfo.InvariantCulture, out var code)
        && StatusCount.IsRedirect(code);
}
