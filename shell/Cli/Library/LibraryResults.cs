using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Turns what the gates answer into the public types of the package.</summary>
internal static class LibraryResults
{
    /// <param name="reports">Are written: none, or HTML and then JSON.</param>
    public static JobResult Of(
        StatusJson ended, JobPlan plan, ReportFile[] reports, IReadOnlyList<string>? warnings = null)
    {
        using var text = new StringWriter();
        JobFollower.ShowResult(ended, plan, reports, isJson: false, LoggerWriter.ContextOf(text, text));
        var report = EndedReport.Of(ended);
        var shown = text.ToString().TrimEnd();
        return new JobResult(shown, (path, cancellation) => WriteAsync(path, ended, cancellation))
        {
            Id = report.Id.ToString(),
            Name = report.Name,
            Conclusion = (Conclusion)JobFollower.CodeOf(ended),
            Thresholds =
            [
                .. report.Thresholds.Select(one => new ThresholdResult
                {
                    Text = one.Described(), Value = (double?)one.Value, Passed = one.Passed,
                }),
            ],
            Totals = Of(report.Totals, ResultSheet.RateOf(report, plan)),
            Workflows = report.Workflows.ToDictionary(
                one => one.Name, one => Of(one, ResultSheet.RateOf(one.Name, report, plan))),
            Datacenters = report.Datacenters.ToDictionary(
                one => one.Name, one => Of(one.Numbers, ResultSheet.RateOf(one, report, plan))),
            Notes = [.. DecisionLines.Of(report.Decisions), .. report.Notes],
            Warnings = [.. warnings ?? [], .. report.Caveats ?? []],
            HtmlReport = reports.FirstOrDefault()?.Path,
            JsonReport = reports.LastOrDefault()?.Path,
        };
    }

    public static JobList Of(JobListJson list) => new()
    {
        Jobs = [.. list.Jobs.Select(ProgressOf)],
        IsComplete = list is { Missing: [], UnsearchedUntil: null },
    };

    public static JobProgress ProgressOf(StatusJson job)
    {
        List<NumbersJson> parts = job.Report is { } report
            ? [report.Totals]
            : [.. job.Slots.SelectMany(slot => slot.Workflows).Select(workflow => workflow.Numbers)];
        var isUnknown = parts.Exists(part => part.IsUnknown);
        return ProgressOf(new SummaryJson(job.Id, job.Name, job.State, job.Reason, job.Submitted)
        {
            Conclusion = job.Report?.Conclusion,
            Requests = isUnknown ? null : parts.Sum(part => part.Requests),
            Errors = isUnknown ? null : parts.Sum(part => part.Errors),
        });
    }

    private static JobProgress ProgressOf(SummaryJson job) => new()
    {
        Id = job.Id.ToString(),
        Name = job.Name,
        State = (JobState)job.State,
        Reason = job.Reason,
        Submitted = DateTimeOffset.FromUnixTimeMilliseconds(job.Submitted.UnixMilliseconds),
        Conclusion = (Conclusion?)job.Conclusion,
        Requests = job.Requests,
        Errors = job.Errors,
    };

    private static Task<string> WriteAsync(string path, StatusJson ended, CancellationToken cancellation) =>
        LibraryCall.RunAsync(
            () =>
            {
                ReportFile.WriteAll([ReportFile.At(path)], ended);
                return Task.FromResult(path);
            },
            cancellation);

    private static WorkflowResult Of(PartJson workflow, double rate) => new()
    {
        Totals = Of(workflow.Numbers, rate),
        Steps = Of(workflow.Steps, workflow, rate),
        Groups = Of(workflow.Groups, workflow, rate),
    };

    private static Dictionary<string, LoadNumbers> Of(
        IEnumerable<StepJson>? rows, PartJson workflow, double rate) =>
        (rows ?? []).ToDictionary(step => step.Name, step => new LoadNumbers
        {
            Requests = step.Requests,
            Errors = step.Errors,
            RequestsPerSecond = rate * step.Requests / Math.Max(1, workflow.Numbers.Requests),
            P50 = TimeOf(step.Latency?.P50Ms),
            P95 = TimeOf(step.Latency?.P95Ms),
            P99 = TimeOf(step.Latency?.P99Ms),
            Max = TimeOf(step.Latency?.MaxMs),
            IsUnknown = workflow.Numbers.IsUnknown,
        });

    private static LoadNumbers Of(NumbersJson numbers, double rate) => new()
    {
        Requests = numbers.Requests,
        Errors = numbers.Errors,
        RequestsPerSecond = rate,
        P50 = TimeOf(numbers.P50Ms),
        P95 = TimeOf(numbers.P95Ms),
        P99 = TimeOf(numbers.P99Ms),
        Max = TimeOf(numbers.MaxMs),
        IsUnknown = numbers.IsUnknown,
    };

    private static TimeSpan? TimeOf(decimal? milliseconds) =>
        milliseconds is { } known ? new TimeSpan((long)(known * TimeSpan.TicksPerMillisecond)) : null;
}
