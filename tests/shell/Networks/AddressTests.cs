using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

[Collection(NetworkCluster.Collection)]
public sealed class AddressTests
{
    [Fact(Explicit = true)]
    public async Task A_gate_and_the_only_manager_of_a_datacenter_move_while_the_other_nodes_run()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 1, "dc-a");
        // So the manager must learn the gate's address, as the worker must learn the manager's.
        await cluster.Network.AllowOnlyOutgoingAsync(cluster.HostsOf("dc-a"));
        await cluster.StartAsync();
        NetworkNode[] moved = [cluster["gate-2"], cluster["dc-a/manager-1"]];

        foreach (var node in moved)
        {
            await node.KillAsync();
            await TestNetwork.MoveAsync(node.Host);
            cluster.WriteFiles();
            await node.StartAsync();
        }

        // Now the moved gate is needed for a quorum.
        await cluster["gate-3"].KillAsync();
        await cluster.WaitForCoresAsync();
        await cluster.CompletesUndisturbedAsync(await cluster.SubmitAsync(seconds: 3));
    }

    [Fact(Explicit = true)]
    public async Task A_job_goes_on_beside_a_second_worker_with_the_same_id_and_a_doctor_on_every_host()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 1, managers: 3, "dc-a");
        await cluster.StartAsync();
        var first = cluster["dc-a/worker-1"];
        var job = await cluster.SubmitAsync(seconds: 40);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);

        await using var second = cluster.Operator.Start([], ["worker", "--config", first.File]);
        var refusal = $"another worker with the id '{first.Id}' runs at {first.Host.Address}:";
        await second.ErrorAsync(refusal);
        foreach (var manager in cluster.Nodes.Where(node => node.Role == "manager"))
            await manager.Process.ErrorAsync(refusal);
        foreach (var node in cluster.Nodes)
        {
            await using var doctor = node.Host.Start([], ["doctor", "--config", node.File]);
            var peers = (await doctor.EndAsync()).Out.Split('\n')
                .Where(line => line.StartsWith("peer:", StringComparison.Ordinal)).ToList();
            Assert.Equal(3, peers.Count);
            Assert.All(peers, peer => Assert.Contains(" answers", peer, StringComparison.Ordinal));
        }

        Assert.DoesNotContain(
            cluster.Nodes.SelectMany(node => node.Process.ErrorLines),
            line => line.Contains("ended: closed by this node", StringComparison.Ordinal));
        // The second worker's next try may come before the first one has connected again.
        await cluster.Network.ForgetConnectionsAsync(cluster.HostsOf(""));
        await cluster.CompletesUndisturbedAsync(job);
        Assert.All(cluster.Target.Log, request => Assert.Equal(first.Host.Address, request.From));
    }
}
