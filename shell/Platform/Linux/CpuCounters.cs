using System.Globalization;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Reads how busy the processors are that this process may use (proc(5), cgroups(7)).</summary>
[SupportedOSPlatform("linux")]
internal static class CpuCounters
{
    private const long NanosecondsPerTick = 10_000_000;

    // Of both versions. What a worker does with control groups leaves it below the same quotas.
    private static readonly Lazy<string[]> Groups = new(
        () => [.. CgroupPlace.Find("")?.Upwards() ?? [], .. CgroupPlace.Find("cpu")?.Upwards() ?? []]);

    public static CpuTimes Read()
    {
        var times = CpuTimes.OfRuntime();
        try
        {
            return Read(times, Groups.Value, path => File.Exists(path) ? File.ReadLines(path) : []);
        }
        // A load must go on in a sandbox that forbids these files, and when it has no descriptor left.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return times;
        }
    }

    /// <param name="linesOf">Gives no lines for a file that is hidden.</param>
    public static CpuTimes Read(CpuTimes times, string[] groups, Func<string, IEnumerable<string>> linesOf)
    {
        var allowed = AllowedBy(linesOf("/proc/self/status"));
        // "cpu3 user nice system idle iowait ...". The first line has the sums.
        var idle = linesOf("/proc/stat").Skip(1)
            .TakeWhile(line => line.StartsWith("cpu", StringComparison.Ordinal))
            .Select(line => Array.ConvertAll(line[3..].Split(' ', 7)[..6], Number))
            .Where(cpu => allowed.Contains((int)cpu[0]))
            .Select(cpu => (cpu[4] + cpu[5]) * NanosecondsPerTick).ToList();
        // Some sandboxes show only zeros.
        if (idle.Sum() > 0) times = times with { Processors = idle.Count, Idle = idle.Sum() };
        var quotas = groups.Select(group => ReadQuota(file => linesOf($"{group}/{file}"), times.Own));
        return times with { Quota = quotas.MinBy(quota => quota?.Cores) };
    }

    /// <summary>The processors that a process may use. Its status has a list such as "0-3,8".</summary>
    public static int[] AllowedBy(IEnumerable<string> status) =>
    [
        .. (After("Cpus_allowed_list:", status)?.Split(',') ?? [])
            .Select(range => Array.ConvertAll(range.Split('-'), end => (int)Number(end)))
            .SelectMany(ends => Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)),
    ];

    private static (double Cores, long Used)? ReadQuota(Func<string, IEnumerable<string>> linesOf, long own)
    {
        var limit = linesOf("cpu.max").FirstOrDefault()?.Split(' ')
            ?? [.. linesOf("cpu.cfs_quota_us"), .. linesOf("cpu.cfs_period_us")];
        if (limit is not [not ("max" or "-1") and var quota, var period]) return null;

        // Version 1 may count the use in another hierarchy.
        var used = After("usage_usec", linesOf("cpu.stat")) is { } microseconds
            ? Number(microseconds) * 1000
            : linesOf("cpuacct.usage").Select(Number).FirstOrDefault(own);
        return ((double)Number(quota) / Number(period), used);
    }

    private static string? After(string name, IEnumerable<string> lines) =>
        lines.FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal))?[name.Length..];

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
