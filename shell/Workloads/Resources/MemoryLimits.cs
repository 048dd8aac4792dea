using System.Globalization;
using System.Runtime.Versioning;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>The control groups that may limit the memory of this process, by both versions.</summary>
/// <param name="groups">Each with the version it is of.</param>
[SupportedOSPlatform("linux")]
internal sealed class MemoryLimits(IReadOnlyList<(string Directory, bool IsV2)> groups)
{
    // What a worker does with control groups leaves it below the same limits.
    private static readonly Lazy<MemoryLimits> Own = new(() => Find());

    /// <summary>The memory that this process can have.</summary>
    public static SharedReading<(long Used, long Total)> OfProcess { get; } =
        new(() => Own.Value.Read("/proc/meminfo"), TimeProvider.System);

    /// <inheritdoc cref="Tightest"/>
    public static MemoryRoom TightestOfProcess() => Own.Value.Tightest("/proc/meminfo");

    public static MemoryLimits Find(string self = "/proc/self") => new(
    [
        .. (CgroupPlace.Find("", self)?.Upwards() ?? []).Select(directory => (directory, true)),
        .. (CgroupPlace.Find("memory", self)?.Upwards() ?? []).Select(directory => (directory, false)),
    ]);

    /// <summary>The memory of the machine, or of the group around this process that is limited to the
    /// least.</summary>
    /// <param name="machine"><c>/proc/meminfo</c>.</param>
    public (long Used, long Total) Read(string machine)
    {
        var (used, total) = Rooms(machine).MinBy(room => room.TotalBytes);
        return (used, total);
    }

    /// <summary>The memory that runs out first. Others can fill a machine before our group is full.</summary>
    public MemoryRoom Tightest(string machine) => Rooms(machine).MinBy(room => room.SpareBytes);

    private IEnumerable<MemoryRoom> Rooms(string machine)
    {
        var (used, total) = ReadMachine(machine);
        yield return new MemoryRoom(used, total);
        foreach (var (directory, isV2) in groups)
            if (LimitOf(directory, isV2) is { } limit && limit < total)
                yield return new MemoryRoom(UseOf(directory, isV2), limit);
    }

    private static (long Used, long Total) ReadMachine(string machine)
    {
        long total = 0, available = 0;
        foreach (var line in File.ReadLines(machine))
        {
            if (line.StartsWith("MemTotal:", StringComparison.Ordinal)) total = Kilobytes(line) * 1024;
            if (line.StartsWith("MemAvailable:", StringComparison.Ordinal))
                available = Kilobytes(line) * 1024;
        }

        return (total - available, total);
    }

    /// <summary>Null where there is none.</summary>
    private static long? LimitOf(string directory, bool isV2)
    {
        var path = Path.Combine(directory, isV2 ? "memory.max" : "memory.limit_in_bytes");
        // The topmost group of version 2 has no limit, nor has one without the controller.
        if (!File.Exists(path)) return null;
        var text = File.ReadAllText(path).AsSpan().Trim();
        return long.TryParse(text, CultureInfo.InvariantCulture, out var limit) ? limit : null;
    }

    // The kernel drops its caches of files and directories before it kills, so they do not count.
    private static long UseOf(string directory, bool isV2)
    {
        var usage = Path.Combine(directory, isV2 ? "memory.current" : "memory.usage_in_bytes");
        var stat = Path.Combine(directory, "memory.stat");
        var before = CgroupFiles.ReadNumber(usage);
        var cached = isV2
            ? CgroupFiles.ReadNamed(stat, "inactive_file", "active_file", "slab_reclaimable")
            : CgroupFiles.ReadNamed(stat, "total_inactive_file", "total_active_file") + KernelsV1(directory);
        // The cache can grow or shrink between two reads. That must not look like a leak.
        return Math.Max(0, Math.Min(before, CgroupFiles.ReadNumber(usage)) - cached);
    }

    // Version 1 does not tell which part of the kernel's own memory is cache.
    private static long KernelsV1(string directory)
    {
        var path = Path.Combine(directory, "memory.kmem.usage_in_bytes");
        return File.Exists(path) ? CgroupFiles.ReadNumber(path) : 0;
    }

    private static long Kilobytes(string line) => long.Parse(
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
}
