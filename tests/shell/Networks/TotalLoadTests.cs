using System.Text.Json.Nodes;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>Three datacenters share 100 requests a second, and dc-b is lost. The target's log is the judge.
/// </summary>
[Collection(NetworkCluster.Collection)]
public sealed class TotalLoadTests(ITestOutputHelper output)
{
    private const string Job = """
        { "name": "total", "variables": { "serial": { "counter": 1 } },
          "datacenters": { "shares": { "dc-a": "50%", "dc-b": "30%", "dc-c": "20%" }, "onLoss": "move" },
          "workflows": [ { "name": "get", "kind": "http", "rate": 100, "duration": "50s",
            "http": { "url": "${TARGET}/${serial}" } } ] }
        """;

    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_total_is_whole_again_and_never_exceeded(bool isKilled)
    {
        await using var cluster =
            await NetworkCluster.CreateAsync(gates: 1, managers: 1, "dc-a", "dc-b", "dc-c");
        await cluster.StartAsync();
        var (job, target) = (await cluster.SubmitAsync(Job), cluster.Target);
        await WaitFor.TrueAsync(() => target.Log.Count > 1000);

        var lostAt = target.Now;
        await cluster.Network.CutAsync(cluster.HostsOf("dc-b"), cluster.HostsOf("gate-"));
        foreach (var node in cluster.Nodes.Where(node => isKilled && node.Datacenter == "dc-b"))
            await node.KillAsync();
        await Task.Delay(TimeSpan.FromSeconds(38), TestContext.Current.CancellationToken);
        await cluster.Network.HealAsync();
        var explained = (await cluster.RunAsync("explain", job)).Out;
        output.WriteLine(explained);
        Assert.Matches(@"\(for dc-b\) +get +running", explained);
        await WaitFor.TrueAsync(() => target.SilentFor > TimeSpan.FromSeconds(3));
        output.WriteLine((await cluster.RunAsync("watch", job)).Out);

        var requests = await cluster.RequestsOfAsync(job);
        Show(cluster, lostAt);
        Assert.Distinct(target.Log.Select(request => request.Path));
        Assert.InRange(InFiveSeconds(lostAt + TimeSpan.FromSeconds(31)), 480, 520);
        // A part that moved too early would add 150.
        Assert.InRange(target.Log.Max(request => InFiveSeconds(request.At)), 480, 550);
        Assert.InRange(target.Log.Count - requests, 0, isKilled ? 90 : 0);

        int InFiveSeconds(TimeSpan from) =>
            target.Log.Count(request => (request.At - from).TotalSeconds is >= 0 and < 5);
    }

    private void Show(NetworkCluster cluster, TimeSpan lostAt)
    {
        var (log, began) = (cluster.Target.Log, cluster.Target.Log.First().At);
        var report = JsonNode.Parse(File.ReadAllText(Path.Combine(cluster.Folder, "report.json")))!;
        var seconds = log.ToLookup(request => (int)(request.At - began).TotalSeconds);
        output.WriteLine($"{log.Count} requests at the target; dc-b was lost after {lostAt - began}");
        foreach (var (second, interval) in report["timeline"]!["intervals"]!.AsArray().Index())
        {
            var (logged, reported) = (seconds[second].Count(), (int)interval!["requests"]!);
            output.WriteLine($"{second,3} s  target {Bar(logged),-30} report {Bar(reported)}");
        }

        static string Bar(int requests) => $"{requests,3} {new string('#', requests / 5)}";
    }
}
