using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The total resources of a datacenter's workers, as its gates see them.</summary>
/// <param name="Versions">Versions of the managers' views that are included.</param>
/// <param name="Workers">Workers that have reported.</param>
/// <param name="OverBudget">How many of them take no work.</param>
/// <param name="Cores">All cores of the workers.</param>
[Encoded]
public sealed partial record ClusterResources(
    [Field(1)] VersionVector Versions,
    [Field(2, Max = ClusterResources.WorkersMax)] int Workers,
    [Field(3, Max = ClusterResources.WorkersMax)] int OverBudget,
    [Field(4, Max = ClusterResources.CoresMax)] long Cores,
    [Field(5, Codec = typeof(ResourceFields))] ResourceUsage Used,
    [Field(6, Max = ResourceFields.BytesMax, IsClipped = true)] long MemoryTotalBytes)
{
    private const int WorkersMax = 1_000_000;
    private const long CoresMax = (long)WorkersMax * WorkerResourceReport.CoresMax;

    /// <summary>The used share of all cores, 0 to 1.</summary>
    public double CpuPressure => Pressure.Of(Used.CpuPercent, 100.0 * Cores);

    /// <summary>The used share of all memory, 0 to 1.</summary>
    public double MemoryPressure => Pressure.Of(Used.MemoryBytes, MemoryTotalBytes);

    /// <summary>The higher pressure of the two.</summary>
    public double WorstPressure => Math.Max(CpuPressure, MemoryPressure);

    /// <summary>Chooses between two views: the one that includes the other. If each has news that the other
    /// lacks, the one with the higher pressure.</summary>
    public static ClusterResources Merge(ClusterResources a, ClusterResources b) =>
        a.Versions.CompareTo(b.Versions) switch
        {
            VectorOrder.Equal or VectorOrder.After => a,
            VectorOrder.Before => b,
            VectorOrder.Concurrent =>
                (IsWorse(b, a) ? b : a) with { Versions = a.Versions.Union(b.Versions) },
        };

    // Compares all fields, so that the order of the arguments does not matter.
    private static bool IsWorse(ClusterResources a, ClusterResources b)
    {
        var order = a.WorstPressure.CompareTo(b.WorstPressure);
        if (order == 0) order = a.OverBudget.CompareTo(b.OverBudget);
        if (order == 0) order = a.Cores.CompareTo(b.Cores);
        if (order == 0) order = a.Used.CpuPercent.CompareTo(b.Used.CpuPercent);
        if (order == 0) order = a.Used.MemoryBytes.CompareTo(b.Used.MemoryBytes);
        if (order == 0) order = a.Used.CpuDeviation.CompareTo(b.Used.CpuDeviation);
        if (order == 0) order = a.Used.MemoryDeviation.CompareTo(b.Used.MemoryDeviation);
        if (order == 0) order = a.MemoryTotalBytes.CompareTo(b.MemoryTotalBytes);
        if (order == 0) order = a.Workers.CompareTo(b.Workers);
        return order > 0;
    }
}
