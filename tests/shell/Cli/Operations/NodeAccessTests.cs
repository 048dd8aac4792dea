using System.Runtime.InteropServices;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>Nodes do what their files say about access.</summary>
[Slow]
public sealed class NodeAccessTests : IDisposable
{
    private const string Job = """
        { "name": "a", "workflows": [
          { "name": "b", "kind": "http", "duration": "1s", "vus": 1,
            "http": { "url": "http://a.example/" } } ] }
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_gate_asks_for_the_tokens_of_its_file_and_knows_the_allowed_targets()
    {
        var config = Write("gate.json", new JsonObject
        {
            ["nodeId"] = "gate-1",
            ["role"] = "gate",
            ["listen"] = "127.0.0.1:0",
            ["httpListen"] = "127.0.0.1:0",
            ["dataDirectory"] = "data",
            ["tokens"] = "tokens.json",
            ["allowedTargets"] = new JsonArray("b.example"),
        });
        var file = Path.Combine(_directory, "tokens.json");
        var token = (await CliCall.RunAsync("token", "ci", "--file", file)).Out.TrimEnd();
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", config)).Code);
        await using var gate = CliProcess.Start("gate", "--config", config);
        var url = (await gate.LineAsync("serving ")).Split("serving ")[1];

        var refused = await CliCall.RunAsync("jobs", "--gate", url);
        Assert.Equal(2, refused.Code);
        Assert.Contains("HYPERSCALE_TOKEN", refused.Error, StringComparison.Ordinal);

        var job = Path.Combine(_directory, "job.json");
        await File.WriteAllTextAsync(job, Job, TestContext.Current.CancellationToken);
        await using var known = CliProcess.StartWith(
            ("HYPERSCALE_TOKEN", token), "validate", job, "--gate", url);
        var checkedJob = await known.EndAsync();
        Assert.Equal(2, checkedJob.Code);
        Assert.Contains("allowed are b.example", checkedJob.Error, StringComparison.Ordinal);
        gate.Signal(PosixSignal.SIGTERM);
        await gate.EndAsync();
    }

    [Fact]
    public async Task A_worker_does_not_start_if_it_cannot_run_commands_as_its_file_says()
    {
        var config = Write("worker.json", new JsonObject
        {
            ["nodeId"] = "worker-1",
            ["role"] = "worker",
            ["datacenter"] = "dc-a",
            ["cores"] = 1,
            ["commands"] = new JsonObject { ["user"] = "no-such-user-of-a-test" },
        });
        var refused = await CliProcess.RunAsync("worker", "--config", config);

        Assert.Equal(2, refused.Code);
        Assert.Contains("$.commands.user: ", refused.Error, StringComparison.Ordinal);
    }

    /// <summary>Writes the file of a node in a cluster of one gate, whose manager is down.</summary>
    private string Write(string name, JsonObject node)
    {
        node["clusterId"] = "alone";
        node["topology"] = JsonNode.Parse("""
            { "gates": [{ "id": "gate-1", "address": "127.0.0.1:1" }],
              "datacenters": [
                { "name": "dc-a", "managers": [{ "id": "manager-1", "address": "127.0.0.1:2" }] }] }
            """);
        var file = Path.Combine(_directory, name);
        File.WriteAllText(file, node.ToJsonString());
        return file;
    }
}
