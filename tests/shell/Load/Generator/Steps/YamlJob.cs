using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>A job of one workflow, from pieces of YAML. <c>@/</c> stands for the target.</summary>
/// <param name="Job">Further fields of the job, each on a line.</param>
internal sealed record YamlJob(string Steps, string Job = "", string Load = "vus: 1, iterations: 1")
{
    private ReadOnlyMemory<byte> Json
    {
        get
        {
            var workflow = $"{{ name: w, kind: http, {Load}, steps: [{Steps}] }}".ReplaceLineEndings(" ")
                .Replace("@/", "http://shop.test/", StringComparison.Ordinal);
            var file = Encoding.UTF8.GetBytes($"name: j\n{Job}\nworkflows: [{workflow}]");
            var text = JobText.Of("job.yaml", file);
            Assert.Null(text.Fault);
            return text.Json;
        }
    }

    public JobSpec? Read(List<JobFault> faults, List<JobNote>? notes = null) =>
        JobSpecReader.Read(Json, null, faults, notes ?? [], [], null, new ResponseQueries());

    /// <summary>The message of its only fault.</summary>
    public string Fault()
    {
        var faults = new List<JobFault>();
        Read(faults);
        return Assert.Single(faults).Message;
    }

    public AttemptStats RunOn(VirtualTarget target) => target.RunJob(JsonNode.Parse(Json.Span)!);
}
