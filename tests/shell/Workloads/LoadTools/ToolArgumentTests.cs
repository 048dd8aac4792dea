using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

public sealed class ToolArgumentTests
{
    [Theory]
    [InlineData(LoadTool.Ab, "-c 3 -t 20 -n 2000000")]
    [InlineData(LoadTool.Hey, "-z 20s")]
    [InlineData(LoadTool.Locust, "--run-time 20s --host http://t --users 3 --spawn-rate 0.3")]
    [InlineData(LoadTool.JMeter, "-Jduration=20 -Jvus=3 -Jramp=10 -Jurl=http://t")]
    public void A_worker_makes_its_part_of_the_load(LoadTool tool, string arguments) =>
        Assert.Contains(arguments, ArgumentsOf(tool, vus: 5, rate: null), StringComparison.Ordinal);

    [Theory]
    [InlineData(LoadTool.Hey, "-c 2 -q 7.5 ")]
    [InlineData(LoadTool.Autocannon, "--connections 2 --overallRate 15 ")]
    [InlineData(LoadTool.Artillery, "\"duration\":20,\"arrivalCount\":300}")]
    [InlineData(LoadTool.JMeter, "-Jrate=15 ")]
    public void A_rate_is_divided_among_the_workers(LoadTool tool, string arguments) =>
        Assert.Contains(arguments, ArgumentsOf(tool, vus: null, rate: 30), StringComparison.Ordinal);

    [Fact]
    public void K6_gets_the_whole_load_and_a_segment_of_it() => Assert.Contains(
        "--stage 10s:5,10s:5 --execution-segment 0:1/2 "
        + "--execution-segment-sequence 0,1/2,1 --tag a=b --quiet=false load.txt",
        ArgumentsOf(LoadTool.K6, vus: 5, rate: null), StringComparison.Ordinal);

    [Fact]
    public void Ab_needs_a_path_in_its_url() =>
        Assert.EndsWith(" http://t/", ArgumentsOf(LoadTool.Ab, vus: 5, rate: null), StringComparison.Ordinal);

    [Fact]
    public void Our_script_for_locust_avoids_a_temporary_folder_with_a_comma()
    {
        Assert.Equal("/scratch/a", OwnScripts.ParentFor("/scratch/a"));
        var other = OwnScripts.ParentFor("/scratch/a,b");
        Assert.True(Directory.Exists(other) && !other.Contains(',', StringComparison.Ordinal), other);
    }

    private static string ArgumentsOf(LoadTool tool, int? vus, int? rate)
    {
        var run = ToolConfig.Of(new WorkflowSpec(
            "w", WorkflowKind.Tool, 1, Duration.FromSeconds(20), Duration.FromSeconds(5), vus,
            rate is { } each ? RequestRate.PerSecond(each) : null, [], null, null, null)
        {
            Ramp = Duration.FromSeconds(10),
            Part = new WorkflowPart(0, 2),
            Tool = new ToolSpec(tool, "load.txt", "http://t", ["--tag", "a=b"]),
        });
        return string.Join(' ', ToolAdapter.Of(tool).Arguments(run));
    }
}
