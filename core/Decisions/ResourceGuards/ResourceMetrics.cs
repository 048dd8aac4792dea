using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The filtered resource use of a process tree.</summary>
/// <param name="CpuPercent">100 is one core.</param>
/// <param name="CpuUncertainty">Standard deviation, in the same unit.</param>
/// <param name="MemoryBytes">Resident memory.</param>
/// <param name="MemoryUncertainty">Standard deviation, in bytes.</param>
/// <param name="MemoryPercent">Percent of the machine's memory; 0 if unknown.</param>
/// <param name="FileDescriptorCount">The last count, unfiltered.</param>
/// <param name="Timestamp">Time of the newest sample, by the node's clock.</param>
/// <param name="SampleCount">How many samples were used.</param>
/// <param name="ProcessCount">In the newest sample, without zombies.</param>
public readonly record struct ResourceMetrics(
    double CpuPercent,
    double CpuUncertainty,
    double MemoryBytes,
    double MemoryUncertainty,
    double MemoryPercent,
    int FileDescriptorCount,
    Instant Timestamp,
    long SampleCount,
    int ProcessCount);
