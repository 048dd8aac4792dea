using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

public sealed class CpuCountersTests
{
    [Theory]
    [InlineData("max 100000", 1.5, 0.5)]
    [InlineData("900000 100000", 1.5, 0.5)]
    [InlineData("150000 100000", 0.25, 0.25)]
    public void Only_allowed_processors_count_and_only_within_a_quota(string max, double idle, double others)
    {
        Assert.Equal((1, idle, others), At(2).CoresSince(At(1), 1e9));

        CpuTimes At(int second) => CpuCounters.Read(new(second * 1_000_000_000L, 2), path => path switch
        {
            "/proc/self/status" => ["Name:\tload", "Cpus_allowed_list:\t0-1,3"],
            "/proc/stat" =>
            [
                "cpu  1 0 1 999 0 0",
                .. Enumerable.Range(0, 4).Select(cpu => $"cpu{cpu} 1 0 1 {40 * second} {10 * second} 0 0 0"),
                "intr 1",
            ],
            "/sys/fs/cgroup/cpu.max" => [max],
            _ => [$"usage_usec {1_250_000 * second}"],
        });
    }

    [Fact]
    public void Without_the_files_every_other_processor_counts_as_idle() =>
        Assert.Equal((1, 3, 0), CpuCounters.Read(new(10, 4), _ => []).CoresSince(new(0, 4), 10));

    [Fact, NeedsLinux]
    public void This_machine_tells_its_idle_time() => Assert.NotNull(CpuCounters.Read().Idle);
}
