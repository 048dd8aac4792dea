using System.Globalization;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Benchmarks;

/// <summary>A cgroup that gives its members 20 ms of each 100 ms, like a pod with a limit of 200m.</summary>
internal sealed class CpuQuota : IDisposable
{
    private const string Root = "/sys/fs/cgroup";
    private const string QuotaMicroseconds = "20000";
    private const string PeriodMicroseconds = "100000";

    private readonly string _path;

    private CpuQuota(string path) => _path = path;

    /// <summary>A process joins by writing its id here.</summary>
    public string Members => Path.Combine(_path, "cgroup.procs");

    public static CpuQuota? TryCreate(out string? fault)
    {
        var isVersion2 = File.Exists($"{Root}/cgroup.controllers");
        var path = $"{Root}{(isVersion2 ? "" : "/cpu")}/benchmark-quota-{Environment.ProcessId}";
        fault = $"{Root} has no cgroups for the CPU";
        if (!isVersion2 && !File.Exists($"{Root}/cpu/cgroup.procs")) return null;
        try
        {
            Directory.CreateDirectory(path);
            if (isVersion2) File.WriteAllText($"{path}/cpu.max", $"{QuotaMicroseconds} {PeriodMicroseconds}");
            else
            {
                File.WriteAllText($"{path}/cpu.cfs_period_us", PeriodMicroseconds);
                File.WriteAllText($"{path}/cpu.cfs_quota_us", QuotaMicroseconds);
            }

            fault = null;
            return new CpuQuota(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (Directory.Exists(path)) Directory.Delete(path);
            fault = e.Message;
            return null;
        }
    }

    // After a signal, a generator can still be in it. A cgroup can be removed only when it is empty.
    public void Dispose()
    {
        foreach (var member in File.ReadAllLines(Members))
            NativeProcess.Signal(int.Parse(member, CultureInfo.InvariantCulture), NativeProcess.SignalKill);
        SpinWait.SpinUntil(() => File.ReadAllText(Members).Length == 0, TimeSpan.FromSeconds(5));
        Directory.Delete(_path);
    }
}
