using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Turns what the nodes know of jobs into what clients read.</summary>
public static class JobJson
{
    /// <summary>What a status has besides the states and numbers.</summary>
    private enum Details { None, FailedOutputs, All }

    /// <summary>Everything there is to say.</summary>
    public static StatusJson Full(JobStatus status) => Of(status, Details.All, FinalReport(status));

    /// <summary>What may change from one moment to the next: without the job file and without
    /// outputs.</summary>
    public static StatusJson Changes(JobStatus status) => Of(status, Details.None, FinalReport(status));

    /// <summary>The same with the merged numbers so far, and the outputs that say why workflows failed.
    /// </summary>
    public static StatusJson ChangesWithReport(JobStatus status, JobReport report) =>
        Of(status, Details.FailedOutputs, ReportJson.Of(status, report));

    public static AcceptedJson Accepted(
        ClientResponse.Accepted accepted, JobSpec spec, IReadOnlyList<JobNote> notes) => new(
            accepted.Job,
            spec.Name,
            $"/v1/jobs/{accepted.Job}",
            $"/v1/jobs/{accepted.Job}/events",
            [
                .. notes.Concat(accepted.WasDuplicate ? JobSecrets.NotesOnRepeat(spec) : [])
                    .Select(note => new FaultJson(note.Path, note.Message)),
            ],
            accepted.IsDeduplicated,
            accepted.WasDuplicate,
            accepted.OriginalJob)
        {
            Load = LoadJson.Of(spec),
        };

    public static JobListJson List(IReadOnlyList<JobSummary> jobs, IReadOnlyList<string> missing) =>
        new([.. jobs.Select(SummaryJson.Of)], missing);

    public static string RevisionText(long revision) => revision.ToString(CultureInfo.InvariantCulture);

    private static ReportJson? FinalReport(JobStatus status) =>
        status.IsTerminal ? ReportJson.Of(status) : null;

    private static StatusJson Of(JobStatus status, Details details, ReportJson? report) => new(
        status.Id,
        status.Spec.Name,
        status.State,
        status.Reason,
        RevisionText(status.Revision),
        status.IsTerminal,
        status.Submitted,
        status.Ended,
        [.. status.Slots.Select(slot => Slot(slot, status, details))],
        status.Slo,
        report,
        details == Details.All ? Spec(status) : null)
    {
        Since = status.Since,
        Owner = status.Owner,
        IsMasked = status.IsMasked,
        IsHeld = status.IsHeld,
        Before = BeforeAfterJson.Of(status.Before),
        After = BeforeAfterJson.Of(status.After),
        Failures = details == Details.All && report is null ? FailureJson.In(status) : null,
    };

    private static JsonElement Spec(JobStatus status)
    {
        var whole = ShownJob.Of(status.Spec);
        using var document = status.IsMasked
            ? JsonDocument.Parse(MaskedSpec.Of(JsonNode.Parse(whole)!).ToJsonString())
            : JsonDocument.Parse(whole);
        return document.RootElement.Clone();
    }

    private static SlotJson Slot(SlotStatus slot, JobStatus job, Details details) => new(
        slot.Slot,
        slot.Datacenter,
        slot.Phase,
        slot.Outcome?.State,
        slot.Outcome?.Reason ?? slot.Reason,
        ListWorkflows(slot, job, details))
    {
        SilentSeconds = slot.SilentFor?.Milliseconds / 1000,
        LoadUntil = slot.LoadUntil,
        Share = ShareJson.Of(job, slot),
    };

    private static List<WorkflowJson> ListWorkflows(SlotStatus slot, JobStatus job, Details details)
    {
        var unknown = UnknownLoad.ListWorkflows(job, slot);
        return
        [
            .. job.Spec.Workflows.Select(
                (workflow, index) => Workflow(slot, index, workflow, unknown.Contains(index), details)),
        ];
    }

    private static WorkflowJson Workflow(
        SlotStatus slot, int index, WorkflowSpec spec, bool isUnknown, Details details)
    {
        var progress = slot.Workflows.FirstOrDefault(p => p.Workflow == index);
        var result = slot.Outcome?.Workflows.FirstOrDefault(r => r.Workflow == index);
        var stats = result?.Stats ?? progress?.Stats ?? AttemptStats.None;
        return new WorkflowJson(
            spec.Name,
            slot.Outcome is not null ? WorkflowPhase.Ended : progress?.Phase ?? WorkflowPhase.Waiting,
            result?.Outcome.State,
            result?.Outcome.Reason ?? "",
            result?.Worker ?? progress?.Worker ?? "",
            result?.Attempts ?? 0,
            result?.Outcome.ExitCode,
            NumbersJson.Of(stats) with { IsUnknown = isUnknown },
            result is not null && HasOutput(details, result) ? Output(result.Outcome.Output.Span) : null)
        {
            Part = spec.Part.Count > 1 ? $"{spec.Part.Index + 1} of {spec.Part.Count}" : null,
            Retry = RetryJson.Of(progress, slot.Outcome is null ? slot.Moved?.Workflows[index] : null),
        };
    }

    private static bool HasOutput(Details details, WorkflowResult result) => details == Details.All
        || (details == Details.FailedOutputs && result.Outcome.State != AttemptState.Completed);

    private static string? Output(ReadOnlySpan<byte> output)
    {
        if (output.IsEmpty) return null;
        // Only the end of an output is kept, and the cut may have split a character: the rest of it says
        // nothing.
        var split = 0;
        while (split < Math.Min(3, output.Length) && (output[split] & 0xC0) == 0x80) split++;
        return Encoding.UTF8.GetString(output[split..]);
    }
}
