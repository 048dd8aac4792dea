using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Filtered resource use.</summary>
/// <param name="CpuPercent">100 is one core.</param>
/// <param name="CpuDeviation">Standard deviation, in the same unit.</param>
/// <param name="MemoryDeviation">Standard deviation, in bytes.</param>
public readonly record struct ResourceUsage(
    double CpuPercent, double CpuDeviation, double MemoryBytes, double MemoryDeviation)
{
    /// <summary>Adds the use of two independent parts.</summary>
    public ResourceUsage Plus(in ResourceUsage other) => new(
        CpuPercent + other.CpuPercent,
        Math.Sqrt((CpuDeviation * CpuDeviation) + (other.CpuDeviation * other.CpuDeviation)),
        MemoryBytes + other.MemoryBytes,
        Math.Sqrt((MemoryDeviation * MemoryDeviation) + (other.MemoryDeviation * other.MemoryDeviation)));
}

/// <summary>A worker's resources in its heartbeats.</summary>
/// <param name="Total">CPU time of its workloads and its own process; memory of its machine.</param>
/// <param name="MemoryTotalBytes">Memory of its machine; 0 if unknown.</param>
/// <param name="OverBudget">Why it takes no work; null if it does.</param>
[Encoded]
public sealed partial record WorkerResourceReport(
    [Field(1, Min = 1, Max = WorkerResourceReport.CoresMax)] int Cores,
    [Field(2, Codec = typeof(ResourceFields))] ResourceUsage Total,
    [Field(3, Max = ResourceFields.BytesMax)] long MemoryTotalBytes,
    // Fields 4, 5 and 7 must not be used again.
    [Field(6, Max = WorkerResourceReport.ReasonLengthMax, IsClipped = true)] string? OverBudget)
{
    public const int CoresMax = 4096;
    public const int ReasonLengthMax = 256;

    /// <summary>The used share of its cores, 0 to 1.</summary>
    public double CpuPressure => Pressure.Of(Total.CpuPercent, 100.0 * Cores);

    /// <summary>The used share of its machine's memory, 0 to 1; 0 if unknown.</summary>
    public double MemoryPressure => Pressure.Of(Total.MemoryBytes, MemoryTotalBytes);
}
