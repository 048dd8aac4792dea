using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

[Collection(NetworkCluster.Collection)]
public sealed class FirewallTests
{
    [Fact(Explicit = true)]
    public async Task A_job_goes_on_when_the_firewall_forgets_all_connections()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 3, "dc-a");
        await cluster.StartAsync();
        var job = await cluster.SubmitAsync(seconds: 25);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);

        await cluster.Network.ForgetConnectionsAsync(cluster.HostsOf(""));

        await cluster["dc-a/worker-1"].Process.ErrorAsync("the peer does not answer");
        await cluster.CompletesUndisturbedAsync(job);
    }

    [Fact(Explicit = true)]
    public async Task A_job_goes_on_while_a_tenth_of_the_packets_between_nodes_is_lost()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 3, "dc-a");
        await cluster.StartAsync();
        await cluster.Network.LosePacketsAsync(cluster.HostsOf(""), percent: 10);

        await cluster.CompletesUndisturbedAsync(await cluster.SubmitAsync(seconds: 25));
    }

    [Fact(Explicit = true)]
    public async Task A_datacenter_with_only_outgoing_connections_runs_a_job_with_a_file()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 1, "dc-a");
        await cluster.Network.AllowOnlyOutgoingAsync(cluster.HostsOf("dc-a"));
        await cluster.StartAsync();
        await File.WriteAllLinesAsync(
            Path.Combine(cluster.Folder, "users.csv"),
            ["name", .. Enumerable.Range(0, 100_000).Select(i => $"user-{i}")],
            TestContext.Current.CancellationToken);

        var job = await cluster.SubmitAsync("""
            { "name": "users", "data": { "users": "users.csv" }, "workflows": [
              { "name": "get", "kind": "http", "cores": 1, "duration": "10s", "rate": 10,
                "steps": [ { "name": "user", "url": "${TARGET}/${users.name}" } ] } ] }
            """);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);
        // The gates cannot mend this themselves.
        await cluster.Network.ForgetConnectionsAsync(cluster.HostsOf(""));

        await cluster.CompletesUndisturbedAsync(job);
        Assert.All(cluster.Target.Log, request => Assert.Matches("^/user-[0-9]+$", request.Path));
    }
}
