using System.Text.Json;
using Hyperscale.Det.JobCodec;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Generator.Steps;

/// <summary>Runs every part of a job in every datacenter, as its workers would, within the test's
/// process.</summary>
internal static class WholeJobs
{
    /// <param name="job">Becomes the job file.</param>
    /// <param name="rows">Become the file <c>rows.jsonl</c>.</param>
    public static async Task<RunStats> RunAsync(object job, string target, IEnumerable<object>? rows = null)
    {
        var faults = new List<JobFault>();
        var spec = JobSpecReader.Read(JsonSerializer.SerializeToUtf8Bytes(job), target, faults);
        Assert.True(spec is not null, string.Join('\n', faults));
        var files = Directory.CreateTempSubdirectory("job-").FullName;
        try
        {
            await File.WriteAllLinesAsync(
                Path.Combine(files, "rows.jsonl"), (rows ?? []).Select(row => JsonSerializer.Serialize(row)));
            return RunStats.Sum(await Task.WhenAll(
                from datacenter in Enumerable.Range(0, spec.Datacenters.Count)
                from index in Enumerable.Range(0, spec.Workflows.Count)
                let workflow = SharedValues.WorkflowOf(spec, index)
                let order = WorkloadOrders.HttpOrderOf(workflow, index, datacenter)
                select Loads.RunAsync(order with { FilesDirectory = files })));
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }

    /// <summary>A job whose one user goes through the steps once for each row, which is <c>${row}</c>.
    /// </summary>
    public static object OncePerRow(IEnumerable<object> steps) => new
    {
        name = "job",
        data = new { row = new { file = "rows.jsonl", pick = "unique" } },
        workflows = new[] { new { name = "main", kind = "http", duration = "25s", vus = 1, steps } },
    };
}
