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

    /// <summary>The scripts of the page of a gate.</summary>
    public static readonly IReadOnlyList<string> Scripts =
    [
        .. ResultScripts, "gate.js", "cancel.js", "progress.js", "current.js", "job.js", "running-jobs.js",
        "runs.js", "job-list.js", "cluster.js", "live.js",
    ];

    public static string Write(StatusJson status)
    {
        var shown = status with
        {
            // Job files can have passwords, and reports are handed around.
            Spec = null,
            // A baseline can have changed the conclusion since the gate has sent the report.
            Conclusion = status.Report is { } report ? ConclusionJson.Of(report) : null,
        };
        var data = JsonSerializer.Serialize(shown, ApiJson.ForPages.StatusJson);
        return new HtmlPage($"{status.Name} – report", [.. ResultScripts, "file.js"], data).Text;
    }
}
