using System.Text.Json;
using Hyperscale.Det.Shell.Json;

namespace Hyperscale.Det.Shell.Pages;

/// <summary>The result of an ended job as one HTML file.</summary>
internal static class HtmlReport
{
    private static readonly string[] Scripts =
        ["elements.js", "plot.js", "failures.js", "report.js", "file.js"];

    public static string Write(StatusJson status)
    {
        // Job files can have passwords, and reports are handed around.
        var data = JsonSerializer.Serialize(status with { Spec = null }, ApiJson.ForPages.StatusJson);
        return new HtmlPage($"{status.Name} – report", Scripts, data).Text;
    }
}
