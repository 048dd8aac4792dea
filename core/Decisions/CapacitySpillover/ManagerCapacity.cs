using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A manager's report on its own workers.</summary>
/// <param name="View">View of the datacenter's ledger. The workers belong to the primary of the highest view,
/// so reports of lower views do not count.</param>
/// <param name="Incarnation">Rises with every start of the manager.</param>
/// <param name="Version">Rises with every report after a start.</param>
/// <param name="Details">Null if the manager does not send it.</param>
public sealed record ManagerCapacity(
    NodeId Manager,
    DatacenterName Datacenter,
    long View,
    long Incarnation,
    long Version,
    int TotalCores,
    int FreeCores,
    HeartbeatCapacity? Details)
{
    // Cores that should be free by now are not given away before a heartbeat shows them.
    private static readonly Duration Soon = Duration.FromMilliseconds(1);

    /// <summary>What a new job finds at once; null if only the sum is known.</summary>
    public FreeingStep? Room { get; init; }

    /// <summary>All cores of each worker; null if unknown.</summary>
    public CoresByWorker? Sizes { get; init; }

    /// <summary>The wait of a new job; null if it is endless or unknown.</summary>
    /// <param name="debited">Cores that gates have dispatched since. They come first.</param>
    /// <param name="age">Of this report.</param>
    public CoreEstimate? Estimate(ICoreDemand job, long debited, Duration age)
    {
        var room = Room ?? new FreeingStep(Duration.Zero, CoresByWorker.Of([FreeCores]));
        room = room with { NeededIn = room.NeededIn - age };
        if (Starts(room))
            return AddLater(new(Duration.Zero, IsAtLeast: !FitsBeside(job, room, debited)), job, room, age);
        if (Details is not { } work || TotalCores == 0 || (Sizes is not null && !job.CanEverStart(Sizes)))
            return null;
        if (work.Steps.FirstOrDefault(Starts) is { } step)
            return AddLater(new(Left(work, step, age), step.IsJoined || debited > 0), job, room, age);
        // The plan has no time for it, so it needs workers that take no work.
        if (debited == 0 && (work.Steps.Count > 0 || work.IsIdle))
            return null;
        var wait = work.Steps.Count > 0 ? work.EstimatedCoresFreeAt + work.Steps[^1].Offset
            : job.CoresAtPeak + debited <= FreeCores + work.EstimatedCoresFreeing ? work.EstimatedCoresFreeAt
            : work.EstimateQueue(TotalCores);
        return new CoreEstimate(Duration.Longer(wait - age, Soon), IsAtLeast: true);

        bool Starts(FreeingStep cores) =>
            (debited == 0 || job.CoresAtPeak + debited <= cores.Free.Total) && job.CanStartOn(cores, Sizes);
    }

    /// <summary>Whether this report is newer than another one of the same manager.</summary>
    /// <remarks>A manager that has lost its disk counts its starts anew, but leads only a higher view.
    /// </remarks>
    public bool IsNewerThan(ManagerCapacity other) => View > other.View
        || (Incarnation != other.Incarnation ? Incarnation > other.Incarnation : Version > other.Version);

    /// <summary>Whether the job starts, on whichever workers the debited cores are.</summary>
    private bool FitsBeside(ICoreDemand job, FreeingStep room, long debited)
    {
        var (taken, free) = ((int)Math.Min(debited, CapacityLimits.CoresMax), room.Free.Each());
        return taken == 0 || job.CoresAtPeak == 1 || FitsOn(free.Skip(taken))
            || FitsOn(free.Select(cores => cores - taken));

        bool FitsOn(IEnumerable<int> left) => job.CanStartOn(new(default, CoresByWorker.Of(left)), Sizes);
    }

    private CoreEstimate AddLater(CoreEstimate estimate, ICoreDemand job, FreeingStep room, Duration age)
    {
        if (job.PeakAfter == Duration.Zero || job.HasPeakOn(room)) return estimate;
        if (Details?.Steps.FirstOrDefault(job.HasPeakOn) is not { } step) return estimate;
        var later = Left(Details, step, age) - estimate.Start - job.PeakAfter;
        return estimate with { Later = Duration.Longer(later, Duration.Zero) };
    }

    private static Duration Left(HeartbeatCapacity work, FreeingStep step, Duration age) =>
        Duration.Longer(work.EstimatedCoresFreeAt + step.Offset - age, Soon);
}

public enum CapacityVerdict : byte
{
    Accepted,

    /// <summary>Not newer than the last report of the manager.</summary>
    Stale,

    /// <summary>Another manager leads the datacenter in a higher view.</summary>
    Superseded,
}
