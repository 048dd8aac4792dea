using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>Runs every part of a job in every datacenter, as its workers would, within the test's
/// process.</summary>
internal static class WholeJobs
{
    private const string RowsFile = "rows.jsonl";

    /// <param name="job">Becomes the job file.</param>
    /// <param name="rows">Become the file <c>rows.jsonl</c>.</param>
    public static async Task<AttemptStats> RunAsync(
        object job, string target, IEnumerable<object>? rows = null)
    {
        var files = Directory.CreateTempSubdirectory("job-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(files, RowsFile), TextOf(rows));
            return AttemptStats.Sum(await Task.WhenAll(
                OrdersOf(job, target)
                    .Select(config => Loads.RunAsync(config with { FilesDirectory = files }))));
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }

    /// <summary>The same in virtual time.</summary>
    public static AttemptStats RunJob(
        this VirtualTarget target, object job, IEnumerable<object>? rows = null) =>
        target.With(RowsFile, TextOf(rows)).Run(
            OrdersOf(job, target.Url).Select((config, i) => config with { Salt = SaltOf(config, i) }));

    /// <summary>A job whose one user goes through the steps once for each row, which is <c>${row}</c>.
    /// </summary>
    public static object OncePerRow(IEnumerable<object> steps) => new
    {
        name = "job",
        data = new { row = new { file = RowsFile, pick = "unique" } },
        workflows = new[] { new { name = "main", kind = "http", duration = "25s", vus = 1, steps } },
    };

    // Without a seed, each run would draw other values.
    private static ulong SaltOf(HttpLoadConfig config, int index) => config.Salt == 0 ? 0 : (ulong)index + 1;

    private static string TextOf(IEnumerable<object>? rows) =>
        string.Join('\n', (rows ?? []).Select(row => JsonSerializer.Serialize(row)));

    private static IEnumerable<HttpLoadConfig> OrdersOf(object job, string target)
    {
        var faults = new List<JobFault>();
        var file = JsonSerializer.SerializeToUtf8Bytes(job);
        var spec = JobSpecReader.Read(file, JobSpecReader.NeedsTarget(file) ? target : null, faults);
        Assert.True(spec is not null, string.Join('\n', faults));
        return
            from datacenter in Enumerable.Range(0, spec.Datacenters.Count)
            from index in Enumerable.Range(0, spec.Workflows.Count)
            select WorkloadConfigs.HttpConfigOf(SharedValues.WorkflowOf(spec, index), index, datacenter);
    }
}
