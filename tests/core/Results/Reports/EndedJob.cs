using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>A completed job of one workflow.</summary>
internal static class EndedJob
{
    /// <param name="datacenters">The workflow's numbers in each.</param>
    public static JobStatus Of(JobSpec spec, params AttemptStats[] datacenters) =>
        new(default, spec, JobState.Completed, "", 1, default, null, [.. datacenters.Select(Slot)]);

    /// <inheritdoc cref="Of"/>
    public static IReadOnlyList<string> NotesOf(JobSpec spec, params AttemptStats[] datacenters) =>
        JobReport.Of(Of(spec, datacenters)).Notes;

    private static SlotStatus Slot(AttemptStats stats, int slot)
    {
        var attempt = new AttemptOutcome(AttemptState.Completed, "", 0, stats, default);
        var outcome = new SlotOutcome(SlotState.Completed, "", [new WorkflowResult(0, 1, "worker", attempt)]);
        return new SlotStatus(slot, $"dc-{slot}", SlotPhase.Reported, "", outcome, []);
    }
}
