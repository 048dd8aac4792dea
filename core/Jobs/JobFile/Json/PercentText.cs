using System.Globalization;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A share in a job file, such as <c>20%</c>. It needs its sign, because 0.5 could mean a half or
/// half a percent.</summary>
internal static class PercentText
{
    private const decimal MillionthsOfPercent = JobLimits.MillionthsMax / 100m;

    /// <summary>In millionths; null after a fault.</summary>
    public static int? Read(JsonValue at)
    {
        const string allowed = "a percentage from 0% to 100%, such as \"20%\"";
        if (!at.IsText(out _))
        {
            at.Refuse(allowed);
            return null;
        }

        if (at.Trimmed() is not { } text) return null;
        const NumberStyles styles = NumberStyles.AllowDecimalPoint | NumberStyles.AllowTrailingWhite;
        if (text.Replace(',', '.') is [.. var digits, '%']
            && decimal.TryParse(digits, styles, CultureInfo.InvariantCulture, out var percent)
            && percent <= 100)
            return (int)(percent * MillionthsOfPercent);
        at.Refuse(allowed);
        return null;
    }
}
