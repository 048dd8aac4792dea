using System.CommandLine;
using System.Net;
using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>How large the cluster is that <c>run</c> starts for a job.</summary>
public sealed class ClusterOptionsTests
{
    [Theory]
    [InlineData("", 1, 1, 1, "2 2 2")]
    [InlineData("", 3, 4, 5, "3 4 5")]
    [InlineData("", 20, 20, 20, "8 8 8")]
    [InlineData("--datacenters 1 --workers 3 --cores 4", 2, 9, 9, "1 3 4")]
    public void It_grows_with_the_job_where_the_options_say_nothing(
        string arguments, int datacenters, int workers, int cores, string expected)
    {
        var shape = ShapeOf(Job(datacenters, workers, cores), arguments);

        Assert.Equal(expected, $"{shape.Datacenters} {shape.Workers} {shape.Cores}");
    }

    [Theory]
    [InlineData("", 1, 1)]
    [InlineData("--gates 3", 3, 1)]
    [InlineData("--data kept", 3, 3)]
    [InlineData("--data kept --managers 1", 3, 1)]
    public void It_has_replicas_only_if_asked_or_for_kept_data(string arguments, int gates, int managers)
    {
        var shape = ShapeOf(Job(1, 1, 1), arguments);

        Assert.Equal((gates, managers), (shape.Gates, shape.Managers));
    }

    private static ClusterShape ShapeOf(JobSpec job, string arguments)
    {
        var options = new ClusterOptions(new IPEndPoint(IPAddress.Loopback, 0));
        var command = new RootCommand();
        foreach (var option in options.All) command.Add(option);
        return options.ReadFor(job, command.Parse(arguments));
    }

    private static JobSpec Job(int datacenters, int workers, int cores)
    {
        var faults = new List<JobFault>();
        var job = JobSpecReader.Read(
            Encoding.UTF8.GetBytes($$"""
                { "name": "a", "datacenters": { "count": {{datacenters}} }, "workflows": [
                  { "name": "a", "kind": "http", "duration": 1, "vus": 100, "workers": {{workers}},
                    "cores": {{cores}}, "http": { "url": "http://h/" } }] }
                """),
            null, faults);
        Assert.Empty(faults);
        return job!;
    }
}
