using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>The cores that a job needs in one datacenter.</summary>
public interface ICoreDemand
{
    /// <summary>The most that it uses at once.</summary>
    int CoresAtPeak { get; }

    /// <summary>The time from its start until it uses them.</summary>
    Duration PeakAfter { get; }

    /// <summary>Whether it could start on these workers if they were idle.</summary>
    bool CanEverStart(CoresByWorker sizes);

    /// <summary>Whether the workers are too few or too small for one of its workflows.</summary>
    /// <param name="countWith">How many workers have at least so many cores.</param>
    bool LacksWorkers(Func<int, int> countWith);

    /// <param name="sizes">All cores of each worker; null if unknown.</param>
    bool CanStartOn(FreeingStep cores, CoresByWorker? sizes);

    bool HasPeakOn(FreeingStep cores);
}

/// <summary>A number of cores on whichever workers, for a question without a job file.</summary>
public sealed record PooledCores(int CoresAtPeak) : ICoreDemand
{
    public Duration PeakAfter => Duration.Zero;

    public bool CanEverStart(CoresByWorker sizes) => CoresAtPeak <= sizes.Total;

    public bool LacksWorkers(Func<int, int> countWith) => false;

    public bool CanStartOn(FreeingStep cores, CoresByWorker? sizes) => HasPeakOn(cores);

    public bool HasPeakOn(FreeingStep cores) => CoresAtPeak <= cores.Free.Total;
}

/// <summary>How long a new job would wait for cores.</summary>
/// <param name="Start">Until it starts.</param>
/// <param name="IsAtLeast">Whether the wait may well be longer.</param>
public readonly record struct CoreEstimate(Duration Start, bool IsAtLeast = false)
{
    /// <summary>What its later workflows would wait in the middle of the job.</summary>
    public Duration Later { get; init; }

    public Duration Total => Duration.Shorter(Start + Later, CapacityLimits.WaitMax);
}
