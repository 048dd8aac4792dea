using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Reads what this process uses, and the memory of the machine or of the container that it runs
/// in.</summary>
internal static class MachineReader
{
    public static NodeReading Read(Instant at)
    {
        // .NET knows the machine's memory only as of its last collection. An old number must not stop work.
        var (used, total) = Os.IsNative ? MemoryLimits.OfProcess.Read() : (0, 0);
        return new NodeReading(at, Environment.CpuUsage.TotalTime.Ticks * 100, used, total);
    }

    /// <summary>The memory that this process can have; 0 if unknown.</summary>
    public static long TotalBytes()
    {
        try
        {
            return Read(Instant.Zero).MemoryTotalBytes;
        }
        // The sampler reads the same files, and logs the fault.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }
}
