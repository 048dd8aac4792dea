using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The texts that say why a job is in its state.</summary>
internal static class JobReasons
{
    public const string Unplaced = "waiting for datacenters";
    public const string BeforeRuns = "running its before steps";
    public const string AfterRuns = "running its after steps";

    public const string Restored = "the cluster was restored from a backup";

    public static string WaitingFor(List<string> datacenters) =>
        JobLimits.Clip($"waiting for {string.Join(", ", datacenters.Distinct())} to stop");

    /// <param name="waiting">As in <see cref="JobCommand.DeadlineReached.Waiting"/>.</param>
    public static string Of(LedgerJob job, CompletionCheck check, IReadOnlyList<string> waiting)
    {
        var parts = new List<string> { Summary(job, check) };
        foreach (var slot in job.Parts)
        {
            if (slot is { Moved: { } moved, Datacenter: not "" })
                parts.Add(Takeover(slot.Datacenter, job.Slots[moved.Part].Datacenter));
            if (slot.Outcome is { State: not SlotState.Completed } outcome)
                parts.Add($"{slot.Datacenter}: {outcome.Reason}");
            else if (slot.IsOpen && waiting.Contains(slot.Datacenter))
                parts.Add($"{slot.Datacenter} had no free cores for a workflow while the job could wait");
            else if (slot.IsOpen)
                parts.Add($"{slot.Datacenter} did not report");
            else if (slot.Stage == SlotStage.Unassigned)
                parts.Add(slot.Refusals is [.., var last]
                    ? $"no datacenter took slot {slot.Slot}; {last.Datacenter}: {last.Reason}"
                    : $"no datacenter took slot {slot.Slot}");
        }

        return string.Join("; ", parts);
    }

    private static string Takeover(string datacenter, string first) => datacenter == first
        ? $"{datacenter} resumed its part"
        : $"{datacenter} took over the part of {first}";

    private static string Summary(LedgerJob job, CompletionCheck check)
    {
        var what = job.Slots[^1].Moved is null ? "datacenters" : "parts";
        var completed = $"{check.Completed} of {job.Parts.Count()} {what} completed";
        return check.Reason switch
        {
            _ when job.BestEffort is { Enabled: true, IsRejected: true } =>
                $"{completed}, and best effort does not forgive a load that ran and failed",
            CompletionReason.DeadlineExpired => $"{completed} before the deadline",
            CompletionReason.MinDcsUnreachable => $"{completed}; the job needs {job.BestEffort.MinDcs}",
            _ => completed,
        };
    }
}
