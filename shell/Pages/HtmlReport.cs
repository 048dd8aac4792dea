using System.Text.Json;
using Hyperscale.Det.Shell.Json;

namespace Hyperscale.Det.Shell.Pages;

/// <summary>The result of an ended job as one HTML file.</summary>
internal static class HtmlReport
{
    /// <summary>The scripts that show a result, also on the page of a gate.</summary>
    public static readonly IReadOnlyList<string> Scripts =
        ["elements.js", "plot.js", "failures.js", "report-plots.js", "report-parts.js", "report.js"];

    public static string Write(StatusJson status)
    {
        // Job files can have passwords, and reports are handed around.
        var data = JsonSerializer.Serialize(status with { Spec = null }, ApiJson.ForPages.StatusJson);
        return new HtmlPage($"{status.Name} – report", [.. Scripts, "file.js"], data).Text;
    }
}
