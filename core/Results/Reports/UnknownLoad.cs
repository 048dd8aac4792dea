using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The parts of a job that may have sent requests that they never reported.</summary>
/// <remarks>Numbers are unknown if they show no request, and such a part is among them. Statuses, reports and
/// lists all follow this rule.</remarks>
public sealed class UnknownLoad
{
    private readonly List<(string Workflow, string? Datacenter, string? Worker)> _parts = [];

    internal UnknownLoad(JobStatus status, IEnumerable<SlotWorkflow> runs)
    {
        var workflows = status.Spec.Workflows;
        foreach (var workflow in workflows.Where(workflow => workflow.MakesLoad))
        {
            if (status.IsRestored) _parts.Add((workflow.Name, null, null));
            foreach (var slot in status.Slots.Where(slot => MayLackRequests(status, slot)))
                _parts.Add((workflow.Name, slot.Datacenter, null));
        }

        foreach (var run in runs.Where(run => workflows[run.Index].MakesLoad))
            if (MayLackRequests(run)) _parts.Add((run.Workflow, run.Datacenter, run.Worker));
    }

    internal bool Exists => _parts.Count > 0;

    /// <summary>The indexes of the workflows whose numbers in this slot are unknown.</summary>
    public static IReadOnlyList<int> ListWorkflows(JobStatus status, SlotStatus slot)
    {
        var runs = SlotWorkflows.Of(status, slot).ToList();
        var unknown = new List<int>();
        foreach (var (index, workflow) in status.Spec.Workflows.Index())
        {
            var run = runs.Find(run => run.Index == index);
            if (!workflow.MakesLoad || run?.Stats.Requests > 0) continue;
            if (MayLackRequests(status, slot) || (run is not null && MayLackRequests(run)))
                unknown.Add(index);
        }

        return unknown;
    }

    /// <summary>Notes on late and lost numbers of the whole job.</summary>
    internal static IEnumerable<string> NotesOn(JobStatus status)
    {
        var late = status.Slots.Where(slot => slot.IsLate && status.State == JobState.Cancelled)
            .Select(slot => $"{slot.Datacenter} reported after the job's end; the result has its requests");
        return status.IsRestored
            ? late.Append("the job was open in the backup from which the cluster was restored; "
                + "requests that it sent in the earlier cluster may be missing")
            : late;
    }

    /// <summary>The row, marked if its zeros only mean that nothing was reported.</summary>
    internal ReportRow Mark(ReportRow row) => row with
    {
        IsUnknown = row.Requests == 0 && _parts.Exists(part =>
            (row.Workflow ?? part.Workflow) == part.Workflow
            && (row.Datacenter ?? part.Datacenter) == part.Datacenter
            && (row.Worker ?? part.Worker) == part.Worker),
    };

    /// <summary>Whether an attempt was lost without numbers, or made load after its last report.</summary>
    internal static bool MayLackRequests(SlotWorkflow run) => run.IsUnheard || run.Unknown > Duration.Zero;

    private static bool MayLackRequests(JobStatus status, SlotStatus slot) =>
        slot.IsUnheard || status.IsPartlyKept(slot);
}
