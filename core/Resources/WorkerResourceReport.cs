using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Resources;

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
public sealed record WorkerResourceReport(
    int Cores, ResourceUsage Total, long MemoryTotalBytes, string? OverBudget)
{
    public const int CoresMax = 4096;
    public const int ReasonLengthMax = 256;

    /// <summary>The used share of its cores, 0 to 1.</summary>
    public double CpuPressure => Pressure.Of(Total.CpuPercent, 100.0 * Cores);

    /// <summary>The used share of its machine's memory, 0 to 1; 0 if unknown.</summary>
    public double MemoryPressure => Pressure.Of(Total.MemoryBytes, MemoryTotalBytes);

    public static void Write(FieldWriter writer, WorkerResourceReport report)
    {
        writer.Number(1, report.Cores);
        writer.Nested(2, report.Total, ResourceFields.Write);
        writer.Number(3, report.MemoryTotalBytes);
        if (report.OverBudget is { } reason) writer.Text(6, ClippedText.Of(reason, ReasonLengthMax));
    }

    public static WorkerResourceReport? Read(ref FieldReader reader)
    {
        var cores = 0;
        ResourceUsage total = default;
        var memory = 0L;
        string? reason = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: cores = reader.Integer("cores", 1, CoresMax); break;
                case 2: total = reader.Nested("total", ResourceFields.ReadUsage); break;
                case 3: memory = reader.Number("memoryTotal", 0, ResourceFields.BytesMax); break;
                case 6: reason = reader.Text("overBudget", ReasonLengthMax); break;
                // Older releases sent processes, workflows and the enforcer as fields 4, 5 and 7.
                default: break;
            }
        }

        for (var field = 1; field <= 3; field++) reader.Require(field, $"field {field}");
        return reader.Fault is null ? new WorkerResourceReport(cores, total, memory, reason) : null;
    }
}
