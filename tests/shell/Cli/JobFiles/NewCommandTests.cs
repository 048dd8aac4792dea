using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Shell.Cli.JobFiles;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles;

public sealed class NewCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_first_job_is_the_same_in_both_formats()
    {
        var yaml = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(FirstJob.Yaml));

        Assert.Equal(
            BlockWriter.ToJson(Read(Encoding.UTF8.GetBytes(FirstJob.Json))),
            BlockWriter.ToJson(Read(yaml.Json)));
    }

    [Theory]
    [InlineData("job.yaml", "# A first job.")]
    [InlineData("job.json", "// A first job.")]
    public async Task It_is_written_once_and_is_valid(string name, string beginning)
    {
        var file = Path.Combine(_folder, name);

        Assert.Equal(0, (await CliCall.RunAsync("new", file)).Code);
        Assert.StartsWith(beginning, File.ReadAllText(file), StringComparison.Ordinal);
        var valid = await CliCall.RunAsync("validate", file);
        Assert.Equal((0, ""), (valid.Code, valid.Error));
        Assert.Equal(
            new CliResult(2, "", $"hyperscale: {file}: exists already; choose another name or remove it\n"),
            await CliCall.RunAsync("new", file));
    }

    private static JobSpec Read(ReadOnlyMemory<byte> json)
    {
        var faults = new List<JobFault>();
        var job = JobSpecReader.Read(json, "http://target.example", faults);
        Assert.Empty(faults);
        return job!;
    }
}
