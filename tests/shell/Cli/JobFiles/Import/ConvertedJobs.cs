using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>Converted jobs that have no files.</summary>
internal static class ConvertedJobs
{
    public static ConvertedJob New() => new(new JobFolder("/no/such/folder", null));

    public static JsonArray StepsOf(ConvertedJob job) =>
        job.ToJson("x")["workflows"]![0]!["steps"]!.AsArray();

    public static void AssertValid(ConvertedJob job)
    {
        var faults = new List<JobFault>();
        var json = Encoding.UTF8.GetBytes(job.ToJson("x").ToJsonString());
        JobSpecReader.Read(json, "http://target.example", faults, [], []);
        Assert.Empty(faults);
    }

    public static void AssertSameInYaml(ConvertedJob job)
    {
        var json = job.ToJson("x");
        var written = YamlWriter.Write(json, job.Notes);
        var yaml = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(written));
        Assert.True(yaml.Fault is null, $"{yaml.Fault}\n{written}");
        Assert.True(JsonNode.DeepEquals(json, JsonNode.Parse(yaml.Json.Span)), written);
    }
}
