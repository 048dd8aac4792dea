using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>The fields <c>setup</c>, <c>iterations</c> and <c>choose</c>.</summary>
public sealed class SessionReaderTests
{
    private const string Step = "{ 'url': 'http://h/' }";
    private const string Steps = $"'steps': [{Step}]";
    private const string Timed = "'vus': 1, 'duration': '1s'";
    private const string Choose = $"{{ 'choose': [{{ 'weight': 1, {Steps} }}] }}";

    [Theory]
    [InlineData($"{Timed}, 'setup': [{Step}], 'http': {Step}", "setup needs steps")]
    [InlineData($"{Timed}, 'setupAgain': {{ 'after': 1 }}, {Steps}", "setupAgain needs setup")]
    [InlineData($"{Timed}, 'setup': [{Step}], 'setupAgain': {{}}, {Steps}", "never repeats")]
    [InlineData($"'vus': 3, 'iterations': 2, {Steps}", "less than the 3 virtual users")]
    [InlineData($"'vus': 1, 'iterations': 2, 'warmUp': 1, {Steps}", "warmUp cannot be there")]
    [InlineData($"{Timed}, 'steps': [{{ 'choose': [{{ 'weight': 0, {Steps} }}] }}]", "never sends")]
    [InlineData($"{Timed}, 'steps': [{{ 'choose': [{{ 'weight': 1, 'steps': [{Choose}] }}] }}]", "inside")]
    [InlineData(
        $"{Timed}, 'setup': [{{ 'webSocket': {Step} }}], 'steps': [{{ 'webSocket': {{ 'send': 'a' }} }}]",
        "opens no WebSocket")]
    public void A_mistake_gets_one_fault(string fields, string words)
    {
        var faults = new List<JobFault>();

        Assert.Null(JobSpecReader.Read(File(fields), null, faults));
        var fault = Assert.Single(faults);
        Assert.Contains(words, $"{fault.Path} {fault.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_written_job_has_the_same_setup_and_choices()
    {
        var job = Read($$"""
            'vus': 1, 'iterations': 5, 'setup': [{{Step}}, {{Choose}}],
            'setupAgain': { 'after': 60, 'status': [401] },
            'steps': [{{Choose}}, { 'choose': [{ 'weight': 7, 'steps': [] }, { 'weight': 3, {{Steps}} }] }]
            """);

        var again = JobSpecReader.Read(BlockWriter.ToJson(job), null, [])!.Workflows[0];

        Assert.Equal((5, Duration.FromMinutes(1)), (again.Iterations, again.Scenario!.SetupAgain!.After));
        Assert.Equal([401], again.Scenario.SetupAgain.Statuses);
        Assert.Equal(
            [(true, null, null), (true, 0, 0), (false, 1, 0), (false, 2, 1)],
            again.Scenario.Steps.Select(step => (step.IsSetup, step.Branch?.Choice, step.Branch?.List)));
        Assert.Equal([7, 3], again.Scenario.Steps[3].Branch!.Weights);
    }

    [Theory]
    [InlineData("'vus': 1", 600)]
    [InlineData("'rate': 0.5", 2600)]
    [InlineData("'vus': 1, 'duration': '5s'", 5)]
    public void Iterations_have_a_limit_in_time_and_a_total(string load, int seconds)
    {
        var job = Read($"{load}, 'iterations': 1000, {Steps}");

        Assert.Equal(Duration.FromSeconds(seconds), job.Workflows[0].Duration);
        Assert.EndsWith("; 2000 iterations in all", TargetLoad.Of(job)!.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("resume", 0, 4)]
    [InlineData("resume", 2, 3)]
    [InlineData("restart", 0, 34)]
    public void A_retry_does_the_iterations_that_are_left_whatever_numbers_it_skips(
        string onRetry, int part, long left)
    {
        var workflow = Read($$"""
            'vus': 3, 'workers': 3, 'iterations': 100, 'onRetry': '{{onRetry}}',
            'steps': [{ 'url': 'http://h/${n}' }]
            """).Workflows[part];
        var stats = AttemptStats.None with { Runs = 15, Ran = Duration.FromSeconds(1) };
        var lost = new AttemptOutcome(AttemptState.Lost, "", null, stats, default);

        var point = ResumePoint.Start.After(workflow, lost, null)!.After(workflow, lost, null)!;

        Assert.True(point.FirstRun > 30);
        Assert.Equal(left, workflow.Part.Of(point.RestOf(workflow).Iterations!.Value));
    }

    private static JobSpec Read(string fields)
    {
        var faults = new List<JobFault>();
        var job = JobSpecReader.Read(File(fields), null, faults);
        Assert.Empty(faults);
        return job!;
    }

    private static byte[] File(string fields) => Encoding.UTF8.GetBytes($$"""
        { 'name': 'job', 'datacenters': { 'count': 2 }, 'variables': { 'n': { 'counter': 1 } },
          'workflows': [{ 'name': 'main', 'kind': 'http', {{fields}} }] }
        """.Replace('\'', '"'));
}
