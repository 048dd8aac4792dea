using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The parts of a job that may have sent requests that they never reported.</summary>
internal sealed class UnknownLoad
{
    private readonly List<(string Workflow, string? Datacenter, string? Worker)> _parts = [];

    public UnknownLoad(JobStatus status, IEnumerable<SlotWorkflow> runs)
    {
        var workflows = status.Spec.Workflows;
        foreach (var workflow in workflows.Where(workflow => workflow.MakesLoad))
        {
            if (status.IsRestored) _parts.Add((workflow.Name, null, null));
            foreach (var slot in status.Slots.Where(slot => slot.IsUnheard || status.IsPartlyKept(slot)))
                _parts.Add((workflow.Name, slot.Datacenter, null));
        }

        foreach (var run in runs.Where(run => workflows[run.Index].MakesLoad))
            if (run.IsUnheard || run.Unknown > Duration.Zero)
                _parts.Add((run.Workflow, run.Datacenter, run.Worker));
    }

    public bool Exists => _parts.Count > 0;

    /// <summary>Notes on late and lost numbers of the whole job.</summary>
    public static IEnumerable<string> NotesOn(JobStatus status)
    {
        var late = status.Slots.Where(slot => slot.IsLate && status.State == JobState.Cancelled)
            .Select(slot => $"{slot.Datacenter} reported after the job's end; the result has its requests");
        return status.IsRestored
            ? late.Append("the job was open in the backup from which the cluster was restored; "
                + "requests that it sent in the earlier cluster may be missing")
            : late;
    }

    /// <summary>The row, marked if its zeros only mean that nothing was reported.</summary>
    public ReportRow Mark(ReportRow row) => row with
    {
        IsUnknown = row.Requests == 0 && _parts.Exists(part =>
            (row.Workflow ?? part.Workflow) == part.Workflow
            && (row.Datacenter ?? part.Datacenter) == part.Datacenter
            && (row.Worker ?? part.Worker) == part.Worker),
    };
}
