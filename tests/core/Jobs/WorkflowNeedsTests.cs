using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>What follows from the size of a workflow: its default budget, and when it will end.</summary>
public sealed class WorkflowNeedsTests
{
    private const string OneHost = "[{ 'url': 'http://a.test/x' }, { 'url': 'http://a.test/y' }]";
    private const string TwoHosts = "[{ 'url': 'http://a.test/x' }, { 'url': 'https://a.test/y' }]";

    [Theory]
    [InlineData("'vus': 10", OneHost, 800, 10_000)]
    [InlineData("'vus': 12000, 'cores': 10", OneHost, 2000, 24_000)]
    [InlineData("'vus': 12000", TwoHosts, 800, 48_000)]
    [InlineData("'vus': 12000, 'workers': 2", OneHost, 800, 12_000)]
    [InlineData("'vus': 4000", "[{ 'url': 'http://a.test/', 'redirects': 5 }]", 800, 64_000)]
    [InlineData("'rate': 10", OneHost, 800, 10_000)]
    [InlineData("'rate': 10, 'maxVus': 20000", OneHost, 800, 40_000)]
    [InlineData("'vus': 12000, 'budget': { 'cpuPercent': 50, 'fileDescriptors': 99 }", OneHost, 50, 99)]
    public void A_default_budget_is_twice_what_the_load_needs(string load, string steps, int cpu, int files)
    {
        var limits = WorkflowLimits.Of(Read($"'duration': '1m', {load}", steps));

        Assert.Equal((cpu, files), (limits.CpuPercent, limits.FileDescriptors));
    }

    [Fact]
    public void A_script_may_open_any_number_of_files_and_fill_the_memory_of_its_cores()
    {
        var script =
            Read("'duration': '1m', 'vus': 1, 'cores': 8", OneHost) with { Kind = WorkflowKind.Tool };

        var limits = WorkflowLimits.Of(script, bytesOfCore: 4L << 30);

        Assert.Equal((JobLimits.FileDescriptorsMax, 32L << 30), (limits.FileDescriptors, limits.MemoryBytes));
    }

    [Theory]
    [InlineData("'vus': 2, 'duration': '1m'", 4, 50, 60)]
    [InlineData("'vus': 2, 'iterations': 200", 0, 0, 600)]
    [InlineData("'vus': 2, 'iterations': 200", 4, 50, 16)]
    [InlineData("'vus': 2, 'iterations': 200, 'workers': 2", 4, 50, 8)]
    [InlineData("'vus': 2, 'iterations': 200, 'duration': '10s'", 4, 50, 10)]
    [InlineData("'vus': 2, 'iterations': 21, 'pace': '2s'", 0, 0, 22)]
    [InlineData("'rate': 10, 'iterations': 200", 0, 0, 20)]
    [InlineData("'rate': 10, 'iterations': 200", 4, 1, 20)]
    [InlineData("'rate': 10, 'iterations': 200, 'maxVus': 2", 30, 58, 100, 2)]
    [InlineData("'rate': 10, 'iterations': 200", 30, 1, 20, 199)]
    public void Iterations_end_when_their_progress_or_their_rate_says(
        string load, int ran, int ended, int seconds, int running = 0) =>
        Assert.Equal(
            Duration.FromSeconds(seconds),
            ExpectedDuration.Of(Read(load, OneHost), Duration.FromSeconds(ran), ended, running));

    private static WorkflowSpec Read(string load, string steps)
    {
        var json = $$"""
            { 'name': 'a', 'workflows': [{ 'name': 'w', 'kind': 'http', {{load}}, 'steps': {{steps}} }] }
            """;
        var faults = new List<JobFault>();
        var job = JobSpecReader.Read(Encoding.UTF8.GetBytes(json.Replace('\'', '"')), target: null, faults);
        Assert.Empty(faults);
        return job!.Workflows[0];
    }
}
