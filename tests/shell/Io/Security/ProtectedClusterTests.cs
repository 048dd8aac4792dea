using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>A gate, a manager and a worker with certificates of <c>hyperscale certs</c>, and the command line
/// as their client.</summary>
[NeedsLinux]
public sealed class ProtectedClusterTests
{
    private const string Topology = """
        "topology": {
          "gates": [{ "id": "gate-1", "address": "127.0.0.1:7101" }],
          "datacenters": [
            { "name": "dc-a", "managers": [{ "id": "dc-a/manager-1", "address": "127.0.0.1:7201" }] }] } }
        """;

    private static readonly Dictionary<string, string> Nodes = new(StringComparer.Ordinal)
    {
        ["gate-1"] = $$"""
            { "clusterId": "example", "nodeId": "gate-1", "role": "gate", "security": "required",
              "listen": "127.0.0.1:7101", "httpListen": "127.0.0.1:8400", "dataDirectory": "data/gate-1",
              {{Topology}}
            """,
        ["manager-1"] = $$"""
            { "clusterId": "example", "nodeId": "dc-a/manager-1", "role": "manager", "datacenter": "dc-a",
              "listen": "127.0.0.1:7201", "dataDirectory": "data/manager-1",
              {{Topology}}
            """,
        ["worker-1"] = $$"""
            { "clusterId": "example", "nodeId": "dc-a/worker-1", "role": "worker", "datacenter": "dc-a",
              "cores": 2, "commands": { "allowed": ["sh"] },
              {{Topology}}
            """,
    };

    [Fact(Explicit = true)]
    public async Task It_runs_a_job_for_clients_that_trust_its_authority()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);
        await using var cluster = await ProcessCluster.StartAsync(Nodes, isProtected: true);
        var url = cluster.Url.Replace("http:", "https:", StringComparison.Ordinal);
        var job = Path.Combine(Examples.Directory, "cluster", "job.json");

        var ended = await CliCall.RunAsync(
            "submit", job, "--wait", "--json", "--gate", url, "--ca", cluster.Authority,
            "--target", target.Url);

        Assert.True(ended.Code == 0, ended.Error + ended.Out);
        Assert.NotEqual(0, target.Served);
        await FailsAsync(5, "its certificate is from another CA", "--gate", url);
        await FailsAsync(2, "use a URL that begins with https://", "--gate", cluster.Url);
    }

    private static async Task FailsAsync(int code, string error, params string[] options)
    {
        var ended = await CliCall.RunAsync(["jobs", .. options]);

        Assert.Equal(code, ended.Code);
        Assert.Contains(error, ended.Error, StringComparison.Ordinal);
    }
}
