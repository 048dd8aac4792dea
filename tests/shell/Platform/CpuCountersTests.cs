using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

public sealed class CpuCountersTests
{
    private static readonly string[] Groups = ["/top/unit/load", "/top/unit", "/top"];

    [Theory]
    [InlineData("max 100000", 1.5, 0.5)]
    [InlineData("900000 100000", 1.5, 0.5)]
    [InlineData("150000 100000", 0.25, 0.25)]
    public void Only_allowed_processors_count_and_only_within_a_quota(string max, double idle, double others)
    {
        Assert.Equal((1, idle, others), At(2).CoresSince(At(1), 1e9));

        CpuTimes At(long second) => CpuCounters.Read(new(second * (long)1e9, 2), Groups, path => path switch
        {
            "/proc/self/status" => ["Name:\tload", "Cpus_allowed_list:\t0-1,3"],
            "/proc/stat" =>
            [
                "cpu  1 0 1 999 0 0",
                .. Enumerable.Range(0, 4).Select(cpu => $"cpu{cpu} 1 0 1 {40 * second} {10 * second} 0 0 0"),
                "intr 1",
            ],
            "/top/unit/load/cpu.max" => ["max 100000"],
            "/top/unit/cpu.max" => [max],
            "/top/unit/cpu.stat" => [$"usage_usec {1_250_000 * second}"],
            _ => [],
        });
    }

    [Fact]
    public void The_tightest_quota_counts_in_version_1_too()
    {
        var times = CpuCounters.Read(new(7, 10), Groups, path => path switch
        {
            "/top/unit/load/cpu.cfs_quota_us" => ["-1"],
            "/top/unit/cpu.cfs_quota_us" => ["50000"],
            "/top/cpu.cfs_quota_us" => ["400000"],
            _ => path.EndsWith("period_us", StringComparison.Ordinal) ? ["100000"] : [],
        });

        Assert.Equal((0.5, 1), (times.Quota?.Cores, times.UsableProcessors));
    }

    [Fact]
    public void Without_the_files_every_other_processor_counts_as_idle() =>
        Assert.Equal((1, 3, 0), CpuCounters.Read(new(10, 4), Groups, _ => []).CoresSince(new(0, 4), 10));

    [Fact, NeedsLinux]
    public void This_machine_tells_its_idle_time() => Assert.NotNull(CpuCounters.Read().Idle);
}
