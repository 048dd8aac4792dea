using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>What the kernel has counted for a process.</summary>
internal static class KernelAccount
{
    /// <summary>Its own pages, and its share of the pages that other processes use too.</summary>
    public static double MemoryMebibytes(int process) =>
        Number($"/proc/{process}/smaps_rollup", "Pss:") / 1024.0;

    /// <summary>User and system time of all its threads, exact to the nanosecond.</summary>
    public static TimeSpan CpuTime(int process)
    {
        // This is the clock that clock_getcpuclockid(3) names.
        var time = new long[2];
        if (CLibrary.ReadClock((~process << 3) | 2, time) != 0)
            throw new InvalidOperationException($"process {process} has ended");
        return TimeSpan.FromSeconds(time[0]) + TimeSpan.FromTicks(time[1] / TimeSpan.NanosecondsPerTick);
    }

    /// <summary>The most memory that it has held; null once it has ended.</summary>
    public static long? PeakBytes(int process)
    {
        try
        {
            return Number($"/proc/{process}/status", "VmHWM:") * 1024;
        }
        // A process that is ending has the file, but not the line.
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>How many files a process that this one starts may open.</summary>
    public static long OpenFilesMax => long.Parse(
        File.ReadLines("/proc/self/limits")
            .First(line => line.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[3],
        CultureInfo.InvariantCulture);

    /// <summary>What the machine can still give to processes.</summary>
    public static long AvailableMebibytes => Number("/proc/meminfo", "MemAvailable:") / 1024;

    private static long Number(string file, string name) => long.Parse(
        File.ReadLines(file).First(line => line.StartsWith(name, StringComparison.Ordinal))
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);
}
