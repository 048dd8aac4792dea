using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>What the kernel has counted for a process.</summary>
internal static class KernelAccount
{
    /// <summary>Its own pages, and its share of the pages that other processes use too.</summary>
    public static double MemoryMebibytes(int process) =>
        Number($"/proc/{process}/smaps_rollup", "Pss:") / 1024.0;

    /// <summary>What the machine can still give to processes.</summary>
    public static long AvailableMebibytes => Number("/proc/meminfo", "MemAvailable:") / 1024;

    private static long Number(string file, string name) => long.Parse(
        File.ReadLines(file).First(line => line.StartsWith(name, StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);
}
