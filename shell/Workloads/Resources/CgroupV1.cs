using System.Globalization;
using System.Runtime.Versioning;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Control groups of version 1: cpu for quotas, cpuacct and memory to count, freezer to kill at one
/// stroke, pids against fork storms.</summary>
[SupportedOSPlatform("linux")]
internal sealed class CgroupV1 : ICgroupKind
{
    private const int PeriodMicroseconds = 100_000;

    /// <summary>Processes and threads of one tree.</summary>
    private const int TasksMax = 16_384;

    // Memory last: what a root takes from then on is its group's.
    private static readonly string[] Controllers = ["cpu", "cpuacct", "freezer", "pids", "memory"];

    private readonly string _own = CgroupNames.Make();
    private readonly CgroupLeftovers _left = new();
    private readonly SortedDictionary<string, string> _parents = new(StringComparer.Ordinal);

    public string Name => "cgroup-v1";

    public void Prepare()
    {
        try
        {
            foreach (var controller in Controllers)
            {
                var place = CgroupPlace.Find(controller)
                    ?? throw new IOException($"there is no hierarchy of {controller}");
                _left.RemoveAll(place.Own);
                _parents[controller] = Path.Combine(place.Own, _own);
                Directory.CreateDirectory(_parents[controller]);
            }

            if (!File.Exists(Path.Combine(_parents["cpu"], "cpu.cfs_quota_us")))
                throw new IOException("the kernel has no quotas of processor time");
        }
        catch
        {
            Remove();
            throw;
        }
    }

    public void Create(string name, int root, long? memoryLimit)
    {
        foreach (var controller in Controllers)
        {
            var group = Path.Combine(_parents[controller], name);
            Directory.CreateDirectory(group);
            if (controller == "pids")
                CgroupFiles.Write(
                    Path.Combine(group, "pids.max"), TasksMax.ToString(CultureInfo.InvariantCulture));
            if (controller == "memory" && memoryLimit is { } bytes) CgroupLimits.SetV1(group, bytes);
            CgroupFiles.Write(
                Path.Combine(group, "cgroup.procs"), root.ToString(CultureInfo.InvariantCulture));
        }
    }

    public string DirectoryOf(string name) => Path.Combine(_parents["freezer"], name);

    public void LimitAll(long bytes) =>
        CgroupLimits.Write(_parents["memory"], "memory.limit_in_bytes", bytes);

    public long MemoryOf(string name) => CgroupFiles.ReadNamed(
        Path.Combine(_parents["memory"], name, "memory.stat"), "total_rss", "total_shmem");

    public TreeSize? ReadEviction(string name) =>
        CgroupLimits.EvictedByV1(Path.Combine(_parents["memory"], name));

    public GroupReading Read(string name, int leftOut) =>
        CgroupFiles.Reading(DirectoryOf(name), leftOut, CpuOf(name), MemoryOf(name)) with
        {
            KilledAtLimit = KilledAtLimit(name),
        };

    public TreeEnd ReadEnd(string name) => new(CpuOf(name), KilledAtLimit(name));

    public void SetQuota(string name, int? cpuPercent)
    {
        var quota = cpuPercent is { } percent ? (long)percent * (PeriodMicroseconds / 100) : -1;
        CgroupFiles.Write(
            Path.Combine(_parents["cpu"], name, "cpu.cfs_quota_us"),
            // The kernel takes no less than a millisecond.
            (quota is >= 0 and < 1000 ? 1000 : quota).ToString(CultureInfo.InvariantCulture));
    }

    public int Kill(string name, int root, List<ProcessStat> killed) =>
        CgroupFiles.KillFrozen(DirectoryOf(name), root, FreezerFiles.OfV1, killed);

    public void Remove(string name)
    {
        foreach (var parent in _parents.Values) _left.Remove(Path.Combine(parent, name));
    }

    public void EndLeftovers()
    {
        CgroupLeftovers.Kill(Path.GetDirectoryName(_parents["freezer"])!, FreezerFiles.OfV1);
        _left.TryAgain();
    }

    private long CpuOf(string name) =>
        CgroupFiles.ReadNumber(Path.Combine(_parents["cpuacct"], name, "cpuacct.usage"));

    private int KilledAtLimit(string name) =>
        CgroupLimits.KilledByV1(Path.Combine(_parents["memory"], name));

    public int TryRemoveAgain() => _left.TryAgain();

    public void Remove()
    {
        foreach (var parent in _parents.Values) _left.Remove(parent);
    }
}
