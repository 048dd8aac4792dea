namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>What one datacenter had of a total load, or of a job that may move.</summary>
/// <param name="Datacenter">Empty while the part waits for one.</param>
/// <param name="Percent">Of all load that the target gets.</param>
/// <param name="From">The datacenter that lost this part; null if it began here.</param>
/// <param name="IsLost">Whether the part has moved on.</param>
/// <param name="PlannedRequests">Null unless all load is a rate of single requests.</param>
public sealed record ShareJson(
    string Datacenter, decimal Percent, string? From, bool IsLost, long? PlannedRequests, long Requests)
{
    /// <summary>Whether its numbers are unknown, because they never came or were lost.</summary>
    public bool IsUnreported { get; init; }

    /// <summary>One for each slot; null for other jobs.</summary>
    public static IReadOnlyList<ShareJson>? In(JobStatus job) =>
        job.Spec.Datacenters.HasParts ? [.. job.Slots.Select(slot => Of(job, slot)!)] : null;

    public static ShareJson? Of(JobStatus job, SlotStatus slot)
    {
        if (!job.Spec.Datacenters.HasParts) return null;
        var loads = job.WorkflowsOf(slot).Where(one => one is { MakesLoad: true, IsDone: false }).ToList();
        var runs = SlotWorkflows.Of(job, slot).ToList();
        var requests = runs.Sum(run => run.Stats.Requests);
        return new ShareJson(
            slot.Datacenter,
            job.Spec.Datacenters.MillionthsOf(slot.Part) / 10_000m,
            slot.Moved is { } moved ? job.Slots[moved.From].Datacenter : null,
            job.HeirOf(slot) is not null,
            loads.Exists(one => one.PlannedRequests is null) ? null : loads.Sum(one => one.PlannedRequests),
            requests)
        {
            IsUnreported = job.IsUnreported(slot)
                || (requests == 0 && runs.Exists(UnknownLoad.MayLackRequests)),
        };
    }
}
