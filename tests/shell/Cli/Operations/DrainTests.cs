using System.Runtime.InteropServices;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Cli.Commands.Operations;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>Nodes that are taken out of work, as processes of their own.</summary>
public sealed class DrainTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_draining_node_ends_its_work_and_a_restart_or_undo_ends_the_draining()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        var job = await SubmitAsync(cluster, seconds: 4);
        await RunningAsync(cluster, job);

        foreach (var node in new[] { "dc-a/worker-1", "dc-a/worker-2", "dc-a/manager-1", "gate-1" })
        {
            var drained = await RunAsync(cluster, "drain", node);
            Assert.EndsWith($"{node} drains: it may stop now", drained.TrimEnd(), StringComparison.Ordinal);
        }

        Assert.Contains("completed", await RunAsync(cluster, "status", job), StringComparison.Ordinal);
        Assert.Equal("gate-1 takes work again\n", await RunAsync(cluster, "drain", "gate-1", "--undo"));
        await cluster.RestartAsync("manager-1");
        await WaitFor.TrueAsync(async () =>
        {
            var told = await RunAsync(cluster, "status", "--cluster", "--json");
            var draining = JsonSerializer.Deserialize(told, ApiJson.Compact.ClusterJson)!.Draining;
            return draining.Select(node => node.Node).SequenceEqual(["dc-a/worker-1", "dc-a/worker-2"]);
        });
    }

    [Fact(Explicit = true)]
    public async Task A_worker_that_is_asked_to_stop_ends_its_workflow_first()
    {
        await using var cluster = await ProcessCluster.StartAsync(("DRAIN_TIMEOUT_SECONDS", "30"));
        var (starts, signalled) = (cluster.FileOf("starts"), cluster.FileOf("signalled"));
        // The workflow must still run when the signal comes, however long it takes to find its worker.
        var first = $"echo started >> {starts}; until [ -e {signalled} ]; do sleep 0.1; done";
        var job = await SubmitAsync(cluster, seconds: 2, first, duration: "2m");
        await RunningAsync(cluster, job);
        var status = await RunAsync(cluster, "status", job);
        var worker = status.Contains("worker-1", StringComparison.Ordinal) ? "worker-1" : "worker-2";
        cluster.Node(worker).Signal(PosixSignal.SIGTERM);
        await File.WriteAllTextAsync(signalled, "", Cancellation);
        Assert.Equal(0, (await cluster.Node(worker).EndAsync()).Code);

        var ended = await RunAsync(cluster, "watch", job);
        Assert.Contains("completed", ended, StringComparison.Ordinal);
        Assert.Single(await File.ReadAllLinesAsync(starts, Cancellation));
    }

    [Theory]
    [InlineData("dc-a/worker-9", true, "1.0", true)]
    [InlineData("dc-a/worker-1", true, "1.0", false)]
    [InlineData("dc-a/worker-9", false, "1.0", false)]
    public void An_id_is_unknown_only_if_every_datacenter_lists_its_workers(
        string id, bool leads, string version, bool isUnknown)
    {
        var cluster = new ClusterJson("test", "gate-1", ["gate-1"], [new("dc-a", [], null, null)], [], [])
        {
            Nodes =
            [
                new("manager-1", "manager", "up") { Datacenter = "dc-a", Leads = leads, Version = version },
                new("dc-a/worker-1", "worker", "up") { Datacenter = "dc-a" },
            ],
        };

        Assert.Equal(isUnknown, DrainCommand.IsUnknown(cluster, NodeId.Of(id)));
    }

    private static async Task<string> SubmitAsync(
        ProcessCluster cluster, int seconds, string first = "true", string duration = "9s")
    {
        await File.WriteAllTextAsync(
            cluster.FileOf("job"),
            $$"""
            { "name": "sleep", "workflows": [ { "name": "work", "kind": "exec", "cores": 1,
              "duration": "{{duration}}",
              "exec": { "command": ["sh", "-c", "{{first}}; sleep {{seconds}}"] } } ] }
            """,
            Cancellation);
        return (await RunAsync(cluster, "submit", cluster.FileOf("job"))).Trim();
    }

    private static Task RunningAsync(ProcessCluster cluster, string job) => WaitFor.TrueAsync(async () =>
        (await RunAsync(cluster, "status", job)).Contains("dc-a/worker-", StringComparison.Ordinal));

    private static async Task<string> RunAsync(ProcessCluster cluster, params string[] arguments)
    {
        var result = await CliCall.RunAsync(
            [.. arguments, .. cluster.Urls.SelectMany(url => new[] { "--gate", url })]);
        Assert.Equal((0, ""), (result.Code, result.Complaints));
        return result.Out;
    }
}
