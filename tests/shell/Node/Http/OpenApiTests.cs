using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Docs;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>The other tests of the API also have their responses judged by <see cref="OpenApiJudge"/>.
/// </summary>
public sealed class OpenApiTests
{
    private const string Job = """
        { "name": "shop", "thresholds": ["p95Ms < 9000"], "before": [{ "url": "${TARGET}/" }],
          "workflows": [{ "name": "browse", "kind": "http", "rate": 20, "duration": "1s", "steps": [
            { "url": "${TARGET}/products", "check": { "ok": { "status": 200 } } },
            { "url": "${TARGET}/", "expect": [418] }] }] }
        """;

    [Fact]
    public async Task The_manual_has_the_document_that_a_gate_serves()
    {
        await using var api = await Api.StartAsync();
        using var http = new HttpClient();

        Manual.Has("openapi.json", await http.GetStringAsync($"{api.Url}openapi.json", Api.Cancellation));
    }

    [Theory]
    [InlineData("""{ "sha256": "a", "bytes": 1 }""", true)]
    [InlineData("""{ "sha256": "a" }""", false)]
    [InlineData("""{ "sha256": null, "bytes": 1 }""", false)]
    [InlineData("""{ "sha256": "a", "bytes": 1.5 }""", false)]
    [InlineData("""{ "sha256": "a", "bytes": 1, "more": 1 }""", false)]
    public void The_judge_refuses_what_the_document_does_not_describe(string body, bool fits) =>
        Assert.Equal(fits, OpenApiJudge.FaultsOf(body, """{ "$ref": "#/$defs/StoredFile" }""") is []);

    [Fact]
    public async Task A_real_cluster_answers_every_operation_as_described()
    {
        await using var cluster = await ServedCluster.StartAsync();
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Api.Cancellation);
        var judge = new OpenApiJudge(new SocketsHttpHandler());
        using var gate = new HttpClient(judge) { BaseAddress = cluster.Gates[0].BaseAddress };
        var body = Encoding.UTF8.GetBytes(Job);
        using var accepted =
            await gate.PostAsync($"v1/jobs?target={target.Url}", Api.Json(body), Api.Cancellation);
        var job = await Api.ReadAsync(accepted, ApiJson.Compact.AcceptedJson);
        await gate.GetStringAsync($"{job.Status}/explain", Api.Cancellation);
        var events = (await gate.GetStringAsync($"{job.Events}?report=true", Api.Cancellation)).Split('\n')
            .Where(line => line.StartsWith("data:", StringComparison.Ordinal)).ToList();

        foreach (var (pattern, method, _) in OpenApiJudge.Operations)
        {
            var path = pattern.Replace("{id}", $"{job.Id}", StringComparison.Ordinal)
                .Replace("{sha256}", Convert.ToHexString(SHA256.HashData(body)), StringComparison.Ordinal);
            var query =
                method == "POST" ? $"?target={target.Url}" : path == "/v1/drain" ? "?node=gate-3" : "";
            if (method == "DELETE" && path == "/v1/jobs") query = "?all=true";
            if (path == "/v1/dismiss") query = "?datacenter=dc-a";
            using var request =
                new HttpRequestMessage(new(method), path + query) { Content = Api.Json(body) };
            using var response = await gate.SendAsync(request, Api.Cancellation);
            Assert.Contains($"{method} {pattern}", judge.Seen);
        }

        Assert.NotEmpty(events);
        Assert.Empty(
            events.SelectMany(line => OpenApiJudge.FaultsOf(line[5..], """{"$ref":"#/$defs/Status"}""")));
    }
}
