using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>What became of one of several jobs.</summary>
/// <param name="Name">The job's.</param>
internal sealed record SuiteResult(string Name, ExitCode Code)
{
    public string File { get; init; } = "";

    /// <summary>Null if it has no result.</summary>
    public StatusJson? Status { get; init; }

    /// <summary>Why it has none.</summary>
    public string? Fault { get; init; }
}

/// <summary>The results of several jobs, with one line for each.</summary>
internal static class SuiteSummary
{
    public static IEnumerable<string> ListLines(IReadOnlyList<SuiteResult> jobs) =>
        jobs.Select(job => Figures.Clean($"{job.File}: {Describe(job)}")).Append($"suite: {Count(jobs)}");

    public static string WriteMarkdown(IReadOnlyList<SuiteResult> jobs)
    {
        var lines = jobs.Select(job => $"* {MarkdownReport.Escaped($"{job.File}: {Describe(job)}")}\n");
        var details = jobs.Select(job => job.Status).OfType<StatusJson>().Select(MarkdownReport.Write);
        return string.Join('\n', details.Prepend($"## Load tests: {Count(jobs)}\n\n{string.Concat(lines)}"));
    }

    private static string Count(IReadOnlyList<SuiteResult> jobs) =>
        $"{jobs.Count(job => job.Code == ExitCode.Ok)} of {Figures.Counted(jobs.Count, "job")} passed";

    private static string Describe(SuiteResult job)
    {
        if (job.Status is not { } status) return $"no result: {job.Fault}";

        var report = EndedReport.Of(status);
        var line = ConclusionText.Of(report)?.Text ?? "";
        var conclusion = line.Replace("conclusion: ", "", StringComparison.Ordinal);
        return job.Fault is null ? conclusion : $"{conclusion}; {job.Fault}";
    }
}
