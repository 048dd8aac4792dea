using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

public sealed class ThresholdReaderTests
{
    private const string File = """
        { "name": "shop", "thresholds": [],
          "workflows": [
            { "name": "buy", "kind": "http", "duration": "10s", "vus": 1, "steps": [
              { "name": "login", "url": "http://h/login", "check": { "welcome": { "text": "Hello" } } },
              { "name": "pay", "url": "http://h/pay" } ] },
            { "name": "browse", "kind": "http", "duration": "10s", "vus": 1,
              "http": { "url": "http://h/" } } ] }
        """;

    [Fact]
    public void A_threshold_can_name_what_it_is_about_and_end_the_job()
    {
        var json = With(
            "{ 'condition': 'checkRate >= 0.99', 'workflow': 'buy', 'step': 'login', 'check': 'welcome', "
            + "'abort': true }");
        var threshold = Assert.Single(TestJob.ReadValid(json).Thresholds);

        Assert.Equal(
            ("buy", "login", "welcome", true),
            (threshold.Workflow, threshold.Step, threshold.Check, threshold.Abort));
        Assert.Equal(
            "checkRate >= 0.99 for check 'welcome' in step 'login' of workflow 'buy'", threshold.Described);
    }

    [Theory]
    [InlineData("{ 'condition': 'p95Ms < 5', 'workflow': 'brows' }",
        "$.thresholds[0].workflow", "is \"brows\"; use the name of a workflow; did you mean browse?")]
    [InlineData("{ 'condition': 'p95Ms < 5', 'step': 'logon' }",
        "$.thresholds[0].step", "is \"logon\"; use the name of a step; did you mean login?")]
    [InlineData("{ 'condition': 'p95Ms < 5', 'step': 'pay', 'workflow': 'browse' }",
        "$.thresholds[0].step", "is \"pay\"; use the name of a step")]
    [InlineData("{ 'condition': 'checkRate > 0.5', 'check': 'welcom' }",
        "$.thresholds[0].check", "is \"welcom\"; use the name of a check; did you mean welcome?")]
    [InlineData("{ 'condition': 'checkRate > 0.5', 'step': 'pay' }",
        "$.thresholds[0].condition", "needs steps with checks, and there are none")]
    [InlineData("{ 'condition': 'p95Ms < 5', 'check': 'welcome' }",
        "$.thresholds[0].condition", "is not about checks; use checkRate or remove check")]
    [InlineData("{ 'condition': 'dropped < 5', 'step': 'login' }",
        "$.thresholds[0].condition", "is about whole iterations; remove step")]
    [InlineData("{ 'workflow': 'buy' }",
        "$.thresholds[0].condition", "is missing; add a condition such as p95Ms < 200")]
    public void A_name_that_is_not_in_the_job_is_a_fault(string threshold, string path, string message) =>
        Assert.Equal([new JobFault(path, message)], TestJob.FaultsOf(With(threshold)));

    [Theory]
    [InlineData("'p95Ms < 5'")]
    [InlineData("{ 'condition': 'p99.9Ms < 5', 'step': 'pay', 'abort': true }")]
    public void A_written_threshold_reads_as_the_same(string threshold)
    {
        var spec = TestJob.ReadValid(With(threshold));
        var again = TestJob.ReadValid(System.Text.Encoding.UTF8.GetString(BlockWriter.ToJson(spec)));

        Assert.Equal(spec.Thresholds, again.Thresholds);
    }

    [Theory]
    [InlineData("k6", "'checkRate > 0.9'", 0)]
    [InlineData("locust", "'checkRate > 0.9'", 0)]
    [InlineData("artillery", "'checkRate > 0.9'", 1)]
    [InlineData("jmeter", "{ 'condition': 'p95Ms < 5', 'step': 'pay' }", 0)]
    [InlineData("artillery", "{ 'condition': 'p95Ms < 5', 'step': 'pay' }", 1)]
    public void A_threshold_that_a_tool_cannot_measure_gets_a_note(string kind, string threshold, int notes)
    {
        var json = TestJob.With(
            With(threshold), "$.workflows",
            $"[{{ 'name': 'w', 'kind': '{kind}', 'duration': 5, 'tool': {{ 'script': 's' }} }}]");

        Assert.Equal(notes, TestJob.NotesOf(json).Count);
    }

    private static string With(string threshold) => TestJob.With(File, "$.thresholds", $"[{threshold}]");
}
