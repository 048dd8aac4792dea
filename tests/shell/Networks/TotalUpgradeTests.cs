using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>A cluster of a build without total loads is upgraded under load. An old node would take its part
/// of a total for the whole load, so the target's log must show that none gets one.</summary>
/// <remarks><c>HYPERSCALE_BEFORE</c> names the older program. Each datacenter's only manager must be back
/// within its worker's lease, and beside other tests a restart can take longer.</remarks>
[Collection(nameof(RunsAlone))]
public sealed class TotalUpgradeTests(ITestOutputHelper output)
{
    private const string Each = """
        { "name": "each", "datacenters": { "count": 3 },
          "workflows": [ { "name": "get", "kind": "http", "rate": 10, "duration": "130s",
            "http": { "url": "${TARGET}/each" } } ] }
        """;

    private const string Total = """
        { "name": "total", "variables": { "serial": { "counter": 1 } },
          "datacenters": { "shares": { "dc-a": "50%", "dc-b": "30%", "dc-c": "20%" }, "onLoss": "move" },
          "workflows": [ { "name": "get", "kind": "http", "rate": 100, "duration": "10s",
            "http": { "url": "${TARGET}/total/${serial}" } } ] }
        """;

    [Fact(Explicit = true)]
    public async Task A_total_runs_only_on_upgraded_nodes()
    {
        var before = Environment.GetEnvironmentVariable("HYPERSCALE_BEFORE");
        Missing.SkipWhen(before is null, "HYPERSCALE_BEFORE names no older build");
        await using var cluster =
            await NetworkCluster.CreateOfBuildAsync(before, gates: 3, managers: 1, "dc-a", "dc-b", "dc-c");
        await cluster.StartAsync();
        var (each, log) = (await cluster.SubmitAsync(Each), cluster.Target.Log);
        await WaitFor.TrueAsync(() => log.Count > 100);

        await ReplaceAsync(cluster, "gate");
        await IsRefusedAsync(cluster, "manager-1 runs an older release");
        await ReplaceAsync(cluster, "manager");
        await IsRefusedAsync(cluster, "worker-1 runs an older release");
        Assert.True(cluster.Target.SilentFor < TimeSpan.FromSeconds(2), "the load has ended too early");
        await ReplaceAsync(cluster, "worker");

        var total = await cluster.SubmitAsync(Total);
        await WatchAsync(cluster, total);
        // A command may take only a minute.
        await WaitFor.TrueAsync(() => log.Count > 1000 + (100 * 30));
        var result = await WatchAsync(cluster, each);
        // The oldest workers hand nothing over, so their last second can be unknown.
        var unknownMax = result.Contains("at least", StringComparison.Ordinal) ? 30 : 0;

        output.WriteLine($"the target got {log.Count} requests");
        Assert.Distinct(OfTotal().Select(request => request.Path));
        var shares = cluster.Nodes.Where(node => node.Role == "worker")
            .Select(worker => OfTotal().Count(request => request.From == worker.Host.Address));
        Assert.Equal([500, 300, 200], shares);
        Assert.Equal(1000, await cluster.RequestsOfAsync(total));
        Assert.InRange(log.Count - 1000 - await cluster.RequestsOfAsync(each), 0, unknownMax);

        List<LoggedRequest> OfTotal() => [.. log.Where(request => request.Path != "/each")];
    }

    private static async Task ReplaceAsync(NetworkCluster cluster, string role)
    {
        foreach (var node in cluster.Nodes.Where(node => node.Role == role)) await node.ReplaceAsync();
    }

    private async Task IsRefusedAsync(NetworkCluster cluster, string why)
    {
        await using var submitting = cluster.StartSubmitting(Total);
        output.WriteLine(await submitting.ErrorAsync(why));
    }

    private async Task<string> WatchAsync(NetworkCluster cluster, string job)
    {
        var ended = await cluster.RunAsync("watch", job);
        output.WriteLine(ended.Out);
        Assert.True(ended.Code == 0, ended.Error);
        return ended.Out;
    }
}
