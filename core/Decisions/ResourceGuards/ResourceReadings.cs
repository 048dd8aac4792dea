using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A process as the kernel reports it. Its id and start time identify it, because ids are
/// reused.</summary>
/// <param name="StartTime">In the kernel's own unit.</param>
/// <param name="CpuNanoseconds">CPU time since its start.</param>
/// <param name="ReapedCpuNanoseconds">CPU time of its ended children, including their own children.</param>
/// <param name="MemoryBytes">Its share of the resident memory; 0 for a zombie.</param>
/// <param name="FileDescriptors">Open file descriptors; 0 for a zombie.</param>
public readonly record struct ProcessReading(
    int Pid,
    long StartTime,
    long CpuNanoseconds,
    long ReapedCpuNanoseconds,
    long MemoryBytes,
    int FileDescriptors,
    bool IsZombie);

/// <summary>A process tree as measured by the kernel (control groups).</summary>
/// <param name="CpuNanoseconds">CPU time since the group was created.</param>
public readonly record struct GroupReading(
    long CpuNanoseconds, long MemoryBytes, int FileDescriptors, int Processes)
{
    /// <summary>Processes that the kernel killed at the tree's memory limit.</summary>
    public int KilledAtLimit { get; init; }
}

/// <summary>The final numbers of an ended tree.</summary>
/// <param name="CpuNanoseconds">CPU time since its start.</param>
/// <param name="KilledAtLimit">Processes that the kernel killed at the tree's memory limit.</param>
public readonly record struct TreeEnd(long CpuNanoseconds, int KilledAtLimit = 0)
{
    /// <summary>Its size when it was killed because its worker ran out of memory; else null.</summary>
    public TreeSize? Eviction { get; init; }
}

/// <summary>How large a process tree is.</summary>
public readonly record struct TreeSize(long MemoryBytes, int Processes);

/// <summary>One measurement of a workload's process tree, including orphans.</summary>
/// <param name="At">Time of the measurement, by the node's clock.</param>
/// <param name="Processes">In any order; empty if <paramref name="Group"/> has the sums.</param>
public sealed record TreeReading(
    Instant At, IReadOnlyList<ProcessReading> Processes, GroupReading? Group = null);

/// <summary>One measurement of a node's process and its machine.</summary>
/// <param name="CpuNanoseconds">CPU time of the node's own process.</param>
/// <param name="MemoryUsedBytes">Used memory of the whole machine or container.</param>
/// <param name="MemoryTotalBytes">0 if unknown.</param>
public sealed record NodeReading(
    Instant At, long CpuNanoseconds, long MemoryUsedBytes, long MemoryTotalBytes)
{
    /// <summary>On the disk that has the node's data; null if unknown.</summary>
    public long? DiskFreeBytes { get; init; }

    /// <summary>The average number of cores that the node's own process used since an earlier
    /// reading.</summary>
    public double CoresSince(NodeReading earlier) =>
        (double)Math.Max(0, CpuNanoseconds - earlier.CpuNanoseconds) / (At - earlier.At).Nanoseconds;
}

/// <summary>One reading, unfiltered.</summary>
/// <param name="CpuPercent">Since the last reading; 100 is one core.</param>
public readonly record struct ResourceSample(
    Instant At, double CpuPercent, long MemoryBytes, int FileDescriptors, int Processes);
