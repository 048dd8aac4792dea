using System.Net;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class AllowedTargetsOfGateTests : IDisposable
{
    private const string Job = """
        { "name": "a", "workflows": [
          { "name": "b", "kind": "http", "duration": "1s", "vus": 1,
            "http": { "url": "http://shop.example/" } },
          { "name": "c", "kind": "http", "duration": "1s", "vus": 1,
            "http": { "url": "http://evil.example/" } },
          { "name": "d", "kind": "http", "duration": "1s", "vus": 1,
            "http": { "url": "http://evil.example:81/" } } ] }
        """;

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_job_with_forbidden_targets_is_refused_with_all_their_places()
    {
        await using var api = await StartAsync();
        using var response = await api.SubmitAsync(Job);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.UnprocessableEntity);

        Assert.Equal(
            ["$.workflows[1].http.url", "$.workflows[2].http.url"],
            problem.Faults!.Select(fault => fault.Path));
        Assert.Empty(api.Gate.Asked);
    }

    [Fact]
    public async Task Validate_tells_the_same_as_the_gate()
    {
        await using var api = await StartAsync();
        await File.WriteAllTextAsync(_file, Job, Api.Cancellation);
        using var output = new StringWriter();
        using var errors = new StringWriter();
        var context = new CliContext(output, errors, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync(["validate", _file, "--gate", api.Url.ToString()], context);

        Assert.Equal(2, code);
        Assert.Equal("", output.ToString());
        var lines = errors.ToString().TrimEnd().Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.Contains("$.workflows[1].http.url: sends load to \"evil.example\", port 80", lines[0],
            StringComparison.Ordinal);
        Assert.Equal(0, await CliProgram.RunAsync(["validate", _file], context));
    }

    [Theory]
    [InlineData("shop.example", 0, "holds for the url, but not for redirects that the tool follows")]
    [InlineData("evil.example", 2, "$.workflows[0].tool.url: sends load to \"evil.example\"")]
    public async Task Validate_says_how_far_the_list_binds_a_tool(string host, int code, string told)
    {
        await using var api = await StartAsync();
        var job = $$"""
            { "name": "tool", "workflows": [ { "name": "hey", "kind": "hey", "vus": 1, "duration": "1s",
              "tool": { "url": "http://{{host}}/" } } ] }
            """;
        await File.WriteAllTextAsync(_file, job, Api.Cancellation);
        using var errors = new StringWriter();
        var context = new CliContext(TextWriter.Null, errors, false, false, 120, TimeProvider.System);

        Assert.Equal(
            code, await CliProgram.RunAsync(["validate", _file, "--gate", api.Url.ToString()], context));
        Assert.Contains(told, errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_list_the_cluster_names_none()
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answers(new ClientResponse.OutcomeUnknown("a test"));
        using var response = await api.SendAsync("GET", "/v1/cluster");

        Assert.Null((await Api.ReadAsync(response, ApiJson.Compact.ClusterJson)).AllowedTargets);
    }

    private static async Task<Api> StartAsync()
    {
        var api = await Api.StartAsync(Api.Options with
        {
            AllowedTargets = AllowedTargets.TryParse(["shop.example", "10.0.0.0/8"], out _),
        });
        api.Gate.Answers(new ClientResponse.OutcomeUnknown("a test"));
        return api;
    }
}
