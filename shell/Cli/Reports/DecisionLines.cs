using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>What the six decisions have done to a job, in the same words for every view.</summary>
internal static class DecisionLines
{
    public static IEnumerable<string> Of(IEnumerable<DecisionNote>? notes) =>
        notes?.Select(note => note.ToLine()) ?? [];

    /// <summary>For a file without the conclusion, which would name the test target.</summary>
    public static IEnumerable<string> WithTarget(ReportJson report) =>
        report.IsTestTarget ? Of(report.Decisions).Prepend(ConclusionText.TestTarget) : Of(report.Decisions);
}
