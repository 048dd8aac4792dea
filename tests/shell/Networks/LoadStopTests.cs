using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>A long job runs in a datacenter that is cut off from the gates.</summary>
[Collection(NetworkCluster.Collection)]
public sealed class LoadStopTests
{
    private const int Seconds = 600;

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    [Fact(Explicit = true)]
    public async Task Cancel_warns_that_load_goes_on_and_the_late_numbers_join_the_result()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 1, managers: 1, "dc-a");
        var job = await CutOffAsync(cluster);
        var loadEnds = DateTimeOffset.UtcNow - cluster.Target.Now + cluster.Target.Log.First().At
            + TimeSpan.FromSeconds(Seconds);

        var cancelled = await cluster.RunAsync("cancel", job);

        Assert.Equal(5, cancelled.Code);
        var until = Regex.Match(cancelled.Error, "dc-a .* load may still run there until ([-0-9T:.]+Z)");
        Assert.True(until.Success, cancelled.Error);
        Assert.True(DateTimeOffset.Parse(until.Groups[1].Value, CultureInfo.InvariantCulture) >= loadEnds);
        await cluster.RunAsync("watch", job);
        var told = (await cluster.RunAsync("status", job)).Out;
        Assert.Contains("load may still run there", told, StringComparison.Ordinal);
        Assert.Contains("unknown", told, StringComparison.Ordinal);
        var before = cluster.Target.Log.Count;
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > before);

        await cluster.Network.HealAsync();

        await WaitFor.TrueAsync(() => cluster.Target.SilentFor > Quiet);
        await WaitFor.TrueAsync(async () => await cluster.RequestsOfAsync(job) == cluster.Target.Log.Count);
    }

    [Fact(Explicit = true)]
    public async Task Load_stops_by_itself_after_the_time_that_the_job_allows_without_a_gate()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 1, managers: 1, "dc-a");
        var job = await CutOffAsync(cluster, """ "stopWithoutGate": "15s", """);
        var cutAt = cluster.Target.Now;

        await WaitFor.TrueAsync(() => cluster.Target.SilentFor > Quiet);

        // The time counts from the last answer of a gate, and stopping takes up to 3 s.
        Assert.InRange((cluster.Target.Log.Last().At - cutAt).TotalSeconds, 5, 15 + 3);
        await FailsWithAllRequestsAsync(cluster, job);
    }

    [Theory(Explicit = true)]
    [InlineData("dc-a/manager-1", 1)]
    [InlineData("dc-a/worker-1", 1)]
    // The second of three leads first, so this one is a backup.
    [InlineData("dc-a/manager-1", 3)]
    public async Task One_command_on_a_host_of_the_datacenter_stops_the_load(string node, int managers)
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 1, managers, "dc-a");
        var job = await CutOffAsync(cluster);

        await using var stop = cluster[node].Host.Start([], ["stop-load", "--all"]);

        Assert.Equal(new CliResult(0, $"{node}: load stopped\n", ""), await stop.EndAsync());
        var stoppedAt = cluster.Target.Now;
        await FailsWithAllRequestsAsync(cluster, job);
        Assert.True(cluster.Target.Log.Last().At <= stoppedAt);
    }

    private static async Task<string> CutOffAsync(NetworkCluster cluster, string fields = "")
    {
        await cluster.StartAsync();
        var job = await cluster.SubmitAsync(Seconds, fields);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);
        await cluster.Network.CutAsync(cluster.HostsOf("dc-a"), cluster.HostsOf("gate-"));
        return job;
    }

    private static async Task FailsWithAllRequestsAsync(NetworkCluster cluster, string job)
    {
        var sent = cluster.Target.Log.Count;
        await cluster.Network.HealAsync();

        var ended = await cluster.RunAsync("watch", job);

        Assert.True(ended.Code == 3, ended.Out + ended.Error);
        Assert.Equal(sent, cluster.Target.Log.Count);
        Assert.Equal(sent, await cluster.RequestsOfAsync(job));
    }
}
