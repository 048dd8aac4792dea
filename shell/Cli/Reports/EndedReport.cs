using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The report that a gate sends with the status of an ended job.</summary>
internal static class EndedReport
{
    /// <exception cref="CliException">The gate's answer has no report.</exception>
    public static ReportJson Of(StatusJson status) => status.Report
        ?? throw new CliException(
            ExitCode.InternalError, $"the gate's response has no report for job {status.Id}");
}
