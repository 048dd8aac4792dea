using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>Files that jobs bring.</summary>
public sealed class JobFilesTests
{
    private const string Digits = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private const string Job = """
        { "name": "files", "files": [ FILES ], "data": { "users": "data\\users.csv" }, "workflows": [
          { "name": "buy", "kind": "http", "duration": "1s", "vus": 1,
            "steps": [{ "url": "http://shop.test/${users.id}" }] },
          { "name": "look", "kind": "http", "duration": "1s", "vus": 1,
            "http": { "url": "http://shop.test/" } },
          { "name": "run", "kind": "exec", "duration": "1s", "exec": { "command": ["./run.sh"] } } ] }
        """;

    private const string Users = $$"""{ "name": "data/users.csv", "sha256": "{{Digits}}", "bytes": 7 }""";
    private const string Script = $$"""{ "name": "./run.sh", "sha256": "{{Digits}}", "bytes": 9 }""";

    [Fact]
    public void Http_workflows_get_the_files_of_their_steps_and_commands_get_all()
    {
        var job = Read($"{Users}, {Script}", out var uses);

        Assert.Equal(["data/users.csv", "", "data/users.csv run.sh"], job.Workflows.Select(Names));
        Assert.Equal([new JobFileUse("data/users.csv", "$.data.users")], uses);
        Assert.Empty(JobFileUse.Unlisted(uses, job));
        Assert.Equal(["data/users.csv", "run.sh"], job.Files.Select(file => file.Name));
    }

    [Fact]
    public void A_file_that_is_named_and_not_described_is_a_fault_where_it_is_named()
    {
        var job = Read("\"run.sh\"", out var uses);

        var places = JobFileUse.Unlisted(uses, job).Select(fault => fault.Path);
        Assert.Equal(["$.data.users", "$.files[0]"], places.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Files_come_back_from_the_canonical_text_and_from_the_wire()
    {
        var job = Read($"{Users}, {Script}", out _);
        var text = Encoding.UTF8.GetString(BlockWriter.ToJson(job));
        var writer = new FieldWriter();
        JobFields.Write(writer, job);
        var reader = new FieldReader(writer.Written);

        Assert.Equal(job.Files, TestJob.ReadValid(text).Files);
        Assert.Equal(job.Files, JobFields.ReadJobSpec(ref reader)!.Files);
    }

    [Theory]
    [InlineData("""{ "name": "a", "sha256": "12", "bytes": 1 }""", "$.files[0].sha256")]
    [InlineData("""{ "name": "../a", "sha256": "DIGITS", "bytes": 1 }""", "$.files[0].name")]
    [InlineData("""{ "name": "a", "sha256": "DIGITS", "bytes": 33554433 }""", "$.files[0].bytes")]
    [InlineData("\"/etc/passwd\"", "$.files[0]")]
    [InlineData("\"C:\\\\a.csv\"", "$.files[0]")]
    [InlineData("\"a/../../b\"", "$.files[0]")]
    public void A_wrong_description_is_refused(string file, string path)
    {
        var faults = TestJob.FaultsOf(
            Job.Replace("FILES", file.Replace("DIGITS", Digits, StringComparison.Ordinal)));

        Assert.Equal(path, Assert.Single(faults).Path);
    }

    private static string Names(WorkflowSpec workflow) =>
        string.Join(' ', workflow.Files.Select(file => file.Name));

    private static JobSpec Read(string files, out List<JobFileUse> uses)
    {
        var faults = new List<JobFault>();
        uses = [];
        var json = Encoding.UTF8.GetBytes(Job.Replace("FILES", files, StringComparison.Ordinal));
        var job = JobSpecReader.Read(json, null, faults, [], uses);
        Assert.Empty(faults);
        return job!;
    }
}
