using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Pages;

/// <summary>The result of an ended job as one HTML file.</summary>
internal static class HtmlReport
{
    private static readonly string[] ResultScripts =
    [
        "elements.js", "update.js", "contents.js", "plot.js", "time-frame.js", "report-plots.js", "traces.js",
        "failures.js", "part-details.js", "parts-table.js", "steps.js", "datacenters.js", "report-head.js",
        "report-sections.js", "report.js",
    ];

    /// <summary>The scripts that show a job on the page of a gate: its result, and its progress.</summary>
    public static readonly IReadOnlyList<string> Scripts =
        [.. ResultScripts, "progress.js", "current.js", "job.js", "running-jobs.js"];

    public static string Write(StatusJson status)
    {
        // Job files can have passwords, and reports are handed around.
        var data = JsonSerializer.Serialize(status with { Spec = null }, ApiJson.ForPages.StatusJson);
        return new HtmlPage($"{status.Name} – report", [.. ResultScripts, "file.js"], data).Text;
    }
}
