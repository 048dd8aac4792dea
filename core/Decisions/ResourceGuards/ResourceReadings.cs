using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A process as the kernel reports it. Its id and start time identify it, because ids are
/// reused.</summary>
/// <param name="StartTime">In the kernel's own unit.</param>
/// <param name="CpuNanoseconds">CPU time since its start.</param>
/// <param name="ReapedCpuNanoseconds">CPU time of its ended children, including their own children.</param>
/// <param name="MemoryBytes">Its share of the resident memory; 0 for a zombie.</param>
/// <param name="FileDescriptors">Open file descriptors; 0 for a zombie.</param>
[Encoded(IsUnbounded = true)]
public readonly partial record struct ProcessReading(
    [Field(1)] int Pid,
    [Field(2)] long StartTime,
    [Field(3)] long CpuNanoseconds,
    [Field(4)] long ReapedCpuNanoseconds,
    [Field(5)] long MemoryBytes,
    [Field(6)] int FileDescriptors,
    [Field(7)] bool IsZombie);

/// <summary>A process tree as measured by the kernel (control groups).</summary>
/// <param name="CpuNanoseconds">CPU time since the group was created.</param>
[Encoded(IsUnbounded = true)]
public readonly partial record struct GroupReading(
    [Field(1)] long CpuNanoseconds,
    [Field(2)] long MemoryBytes,
    [Field(3)] int FileDescriptors,
    [Field(4)] int Processes)
{
    /// <summary>Processes that the kernel killed at the tree's memory limit.</summary>
    [Field(5, Presence.Required)]
    public int KilledAtLimit { get; init; }
}

/// <summary>The final numbers of an ended tree.</summary>
/// <param name="CpuNanoseconds">CPU time since its start.</param>
/// <param name="KilledAtLimit">Processes that the kernel killed at the tree's memory limit.</param>
public readonly record struct TreeEnd([Field(1)] long CpuNanoseconds, [Field(2)] int KilledAtLimit = 0)
{
    /// <summary>Its size when it was killed because its worker ran out of memory; else null.</summary>
    [Field(3, IsFlat = true)]
    public TreeSize? Eviction { get; init; }
}

/// <summary>How large a process tree is.</summary>
public readonly record struct TreeSize([Field(1)] long MemoryBytes, [Field(2)] int Processes);

/// <summary>One measurement of a workload's process tree, including orphans.</summary>
/// <param name="At">Time of the measurement, by the node's clock.</param>
/// <param name="Processes">In any order; empty if <paramref name="Group"/> has the sums.</param>
public sealed record TreeReading(
    [Field(1)] Instant At,
    [Field(2)] IReadOnlyList<ProcessReading> Processes,
    [Field(3)] GroupReading? Group = null);

/// <summary>One measurement of a node's process and its machine.</summary>
/// <param name="CpuNanoseconds">CPU time of the node's own process.</param>
/// <param name="MemoryUsedBytes">Used memory of the whole machine or container.</param>
/// <param name="MemoryTotalBytes">0 if unknown.</param>
[Encoded(IsUnbounded = true)]
public sealed partial record NodeReading(
    [Field(1)] Instant At,
    [Field(2)] long CpuNanoseconds,
    [Field(3)] long MemoryUsedBytes,
    [Field(4)] long MemoryTotalBytes)
{
    /// <summary>On the disk that has the node's data; null if unknown.</summary>
    [Field(5)]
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
