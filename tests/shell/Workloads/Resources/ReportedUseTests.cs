using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Node.Cluster;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>What results say that a job used, against what the kernel told the job itself.</summary>
[NeedsNative]
public sealed partial class ReportedUseTests
{
    // Holds 64 MiB for two samples and more, after it counted for a while.
    private const string Program =
        """
        awk 'BEGIN {
          s = "x"; while (length(s) < 60000000) s = s s
          while (i < 20000000) i++
          system("grep -E \"RssAnon|VmHWM\" /proc/$PPID/status; sleep 2.5")
        }'; times
        """;

    /// <summary>A supervisor has to start before the command, on a busy machine.</summary>
    private const double StartSecondsMax = 1.5;

    [Fact(Explicit = true)]
    public async Task A_result_has_the_processor_time_and_memory_that_the_kernel_counted()
    {
        await using var cluster = await TestCluster.StartAsync(
            TestCluster.Small with { Gates = 1, Datacenters = 1, Workers = 1 });
        var job = await cluster.SubmitAsync(TestCluster.Job(
            1, Attempts.Shell(Program) with { Duration = Duration.FromSeconds(30) }));

        var outcome = (await cluster.EndOf(job)).Slots[0].Outcome!.Workflows[0].Outcome;

        var told = Encoding.UTF8.GetString(outcome.Output.Span);
        // Of the shell and of its children, each by user and system.
        var seconds = Times().Matches(told)
            .Select(time => (60 * Number(time.Groups[1])) + Number(time.Groups[2])).ToList();
        Assert.Equal(4, seconds.Count);
        Assert.InRange(
            outcome.Stats.CpuMilliseconds!.Value / 1000.0,
            seconds.Sum() - 0.1, seconds.Sum() + StartSecondsMax);
        // Some of what it held at most, it had given back by the time it told.
        Assert.InRange(
            outcome.Stats.PeakMemoryBytes!.Value,
            1024 * Kibibytes(told, "RssAnon"), 1024 * (Kibibytes(told, "VmHWM") + 4096));
    }

    private static long Kibibytes(string status, string name) => long.Parse(
        Regex.Match(status, $@"{name}:\s+(\d+) kB").Groups[1].ValueSpan, CultureInfo.InvariantCulture);

    private static double Number(Group text) => double.Parse(text.ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"(\d+)m([\d.]+)s")]
    private static partial Regex Times();
}
