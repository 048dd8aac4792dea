using System.Globalization;
using System.Runtime.Versioning;
using Hyperscale.Det.Decisions.ResourceGuards;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>The memory that the kernel lets a group have, and what it killed for it.</summary>
/// <remarks>Swap would let a leak go on, and would slow down what is measured, so there is none.</remarks>
[SupportedOSPlatform("linux")]
internal static class CgroupLimits
{
    public static void SetV1(string group, long bytes)
    {
        Write(group, "memory.limit_in_bytes", bytes);
        Write(group, "memory.swappiness", 0);
        // Memory and swap together, where the kernel counts that. It can be no less than memory alone.
        if (File.Exists(Path.Combine(group, "memory.memsw.limit_in_bytes")))
            Write(group, "memory.memsw.limit_in_bytes", bytes);
    }

    public static void SetV2(string group, long bytes)
    {
        Write(group, "memory.max", bytes);
        // Nobody can use a tree of which a part is missing.
        Write(group, "memory.oom.group", 1);
        // Not there where the kernel does not count swap.
        if (File.Exists(Path.Combine(group, "memory.swap.max"))) Write(group, "memory.swap.max", 0);
    }

    /// <summary>Processes that were killed because the group reached its own limit, not that of a group
    /// around it or of the machine.</summary>
    public static int KilledByV1(string group)
    {
        var killed = (int)CgroupFiles.ReadNamed(Path.Combine(group, "memory.oom_control"), "oom_kill");
        // Some kernels do not count in memory.failcnt how often the limit was met.
        var isOwn = killed > 0 && MemoryWatch.HasMetLimit(
            Number(group, "memory.max_usage_in_bytes"), Number(group, "memory.limit_in_bytes"));
        return isOwn ? killed : 0;
    }

    /// <inheritdoc cref="KilledByV1"/>
    public static int KilledByV2(string group) =>
        CgroupFiles.ReadNamed(Path.Combine(group, "memory.events.local"), "oom") == 0
            ? 0
            : (int)CgroupFiles.ReadNamed(Path.Combine(group, "memory.events"), "oom_kill");

    /// <inheritdoc cref="IHeldTree.ReadEviction"/>
    public static TreeSize? EvictedByV1(string group)
    {
        var killed = (int)CgroupFiles.ReadNamed(Path.Combine(group, "memory.oom_control"), "oom_kill");
        if (killed == 0 || KilledByV1(group) > 0) return null;
        return new TreeSize(Number(group, "memory.max_usage_in_bytes"), killed);
    }

    /// <inheritdoc cref="IHeldTree.ReadEviction"/>
    public static TreeSize? EvictedByV2(string group)
    {
        var killed = (int)CgroupFiles.ReadNamed(Path.Combine(group, "memory.events"), "oom_kill");
        if (killed == 0 || KilledByV2(group) > 0) return null;
        // Kernels before 5.19 keep no peak. The result then names the highest sample.
        var hasPeak = File.Exists(Path.Combine(group, "memory.peak"));
        return new TreeSize(hasPeak ? Number(group, "memory.peak") : 0, killed);
    }

    private static long Number(string group, string file) =>
        CgroupFiles.ReadNumber(Path.Combine(group, file));

    public static void Write(string group, string file, long value) =>
        CgroupFiles.Write(Path.Combine(group, file), value.ToString(CultureInfo.InvariantCulture));
}
