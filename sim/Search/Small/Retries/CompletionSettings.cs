using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <param name="Effort">Null without best effort.</param>
/// <param name="Room">How many entries may wait for their commit.</param>
internal sealed record CompletionSettings(
    int Datacenters, BestEffortSpec? Effort, LateResultPolicy LateResults, int Room = 8)
{
    /// <summary>Whether an earlier release stored the job, so that it ends with enough results at once.
    /// </summary>
    public bool IsOld { get; init; }

    /// <summary>Whether started slots wait for cores, and the cluster is restored from a backup.</summary>
    public bool HasPauses { get; init; }

    public bool HasBeforeSteps { get; init; }

    /// <summary>Whether the job runs the <c>after</c> steps of another one.</summary>
    public bool IsAfter { get; init; }

    /// <summary>When the load of a silent datacenter is surely over; null without <c>after</c> steps.
    /// </summary>
    public Instant? LoadEnd { get; init; }

    public static BestEffortSpec Enough(int datacenters, bool waitForAll) =>
        new(true, datacenters, CompletionTruth.Term, waitForAll);

    public static CompletionSettings Draw(ulong seed)
    {
        var rng = Rng.Stream(seed, "settings");
        var (slots, room) = (rng.Pick([1, 2, 3, 3]), rng.Pick([1, 2, 8]));
        var effort = rng.Chance(1, 4) ? null : Enough((int)rng.Between(1, slots), rng.Chance(1, 2));
        return new CompletionSettings(slots, effort, rng.Pick(Enum.GetValues<LateResultPolicy>()), room)
        {
            IsOld = rng.Chance(1, 4),
            HasPauses = rng.Chance(1, 2),
            HasBeforeSteps = rng.Chance(1, 8),
            IsAfter = rng.Chance(1, 8),
            LoadEnd = rng.Chance(1, 4) ? Instant.Zero + Duration.FromSeconds(rng.Between(1, 400)) : null,
        };
    }

    public override string ToString() =>
        $"{Datacenters} datacenters, {Effort?.ToString() ?? "no best effort"}, late results: {LateResults}; "
        + $"a log with room for {Room}{(IsOld ? "; stored before data format 16" : "")}"
        + (HasPauses ? "; pauses" : "") + (HasBeforeSteps ? "; before steps" : "")
        + (IsAfter ? "; it cleans up" : "") + (LoadEnd is null ? "" : $"; silent load ends at {LoadEnd}");
}
