using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>The fields <c>before</c> and <c>after</c>.</summary>
public sealed class BeforeAfterReaderTests
{
    private const string Before = "'before': [{ 'url': 'http://h/', 'extract': { 'token': '$.t' } }]";
    private const string After = "'after': [{ 'url': 'http://h/${token}' }]";

    /// <summary>A job whose workflow and <c>after</c> use what its <c>before</c> extracts.</summary>
    internal static JobSpec Job() => Read($"{Before}, {After}", "${token}", [])!;

    [Theory]
    [InlineData(After, "$.after[0].url uses ${token}, which has no value here")]
    [InlineData($"'variables': {{ 'token': 'a' }}, {Before}", "$.before extracts \"token\", but the job has")]
    [InlineData($"'data': {{ 'token': 'a.csv' }}, {Before}", "$.before extracts \"token\", but the job has")]
    [InlineData($"'variables': {{ 'token': {{ 'counter': 1 }} }}, {After}", "only for workflows")]
    [InlineData("'before': []", "$.before")]
    public void A_mistake_gets_one_fault(string fields, string words)
    {
        var faults = new List<JobFault>();

        Assert.Null(Read(fields, "", faults));
        var fault = Assert.Single(faults);
        Assert.Contains(words, $"{fault.Path} {fault.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_written_job_has_the_same_steps()
    {
        var written = BlockWriter.ToJson(Job());

        var again = JobSpecReader.Read(written, null, [])!;

        Assert.Equal(written, BlockWriter.ToJson(again));
        Assert.Equal(["before", "w", "after"], again.AllWorkflows.Select(workflow => workflow.Name));
    }

    [Fact]
    public void The_steps_trust_the_certificates_that_the_workflows_trust() =>
        Assert.True(Job().After!.Scenario!.Tls!.IsUnchecked);

    private static JobSpec? Read(string fields, string path, List<JobFault> faults)
    {
        var job = $$"""
            { 'name': 'j', {{fields}}, 'workflows': [{
              'name': 'w', 'kind': 'http', 'vus': 1, 'duration': '1s',
              'http': { 'url': 'https://h/{{path}}', 'tls': { 'unchecked': true } } }] }
            """;
        return JobSpecReader.Read(Encoding.UTF8.GetBytes(job.Replace('\'', '"')), null, faults);
    }
}
