using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>A request means the same with and without steps and variables.</summary>
public sealed class RequestRuleTests
{
    [Theory]
    [InlineData("", "GET")]
    [InlineData(", 'body': null", "GET")]
    [InlineData(", 'body': ''", "POST")]
    [InlineData(", 'body': 'a'", "POST")]
    [InlineData(", 'body': 'a', 'method': 'GET'", "GET")]
    public void A_body_without_a_method_is_posted(string fields, string method)
    {
        foreach (var job in (string[])["", "'variables': { 'unused': 1 },"])
            Assert.Equal(method, Read(fields, job).ToScenario().Steps[0].Request.Method);
    }

    [Fact]
    public void Placeholders_need_no_steps_or_variables()
    {
        var request = Read(", 'headers': { 'A': '${vu} $${a}' }").ToScenario().Steps[0].Request;

        Assert.Equal("7 ${a}", request.Headers[0].Value.Fill(_ => "7"));
    }

    [Fact]
    public void An_unknown_placeholder_is_refused_without_variables_too() => Assert.StartsWith(
        "uses ${id}, which has no value here",
        Assert.Single(TestJob.FaultsOf(ToFile(", 'body': '${id}'", ""))).Message);

    [Fact]
    public void A_request_without_values_keeps_its_short_stored_form()
    {
        var workflow = Read(", 'body': 'a', 'headers': { 'A': '${TARGET}' }");

        Assert.Null(workflow.Scenario);
        Assert.Equal([new HttpHeader("A", TestJob.Target)], workflow.Http!.Headers);
        Assert.Equal("a", workflow.Http.Body);
    }

    private static WorkflowSpec Read(string fields, string job = "") =>
        TestJob.ReadValid(ToFile(fields, job)).Workflows[0];

    private static string ToFile(string fields, string job) => $$"""
        { 'name': 'j', {{job}} 'workflows': [{ 'name': 'w', 'kind': 'http', 'vus': 1, 'duration': '1s',
          'http': { 'url': '${TARGET}/'{{fields}} } }] }
        """.Replace('\'', '"');
}
