using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

[Collection(NetworkCluster.Collection)]
public sealed class CutTests
{
    [Fact(Explicit = true)]
    public async Task A_job_that_ends_in_a_cut_off_datacenter_is_neither_lost_nor_run_again_elsewhere()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 1, managers: 1, "dc-a", "dc-b");
        await cluster.StartAsync();
        var job = await cluster.SubmitAsync(seconds: 12);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);

        await cluster.Network.CutAsync(cluster.HostsOf("dc-"), cluster.HostsOf("gate-"));
        await WaitFor.TrueAsync(() => cluster.Target.SilentFor > TimeSpan.FromSeconds(3));
        await cluster.Network.HealAsync();

        await cluster.CompletesUndisturbedAsync(job);
        Assert.Single(cluster.Target.Log.DistinctBy(request => request.From));
    }

    [Fact(Explicit = true)]
    public async Task A_job_goes_on_when_a_gate_and_the_leading_manager_are_isolated()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 3, "dc-a");
        await cluster.StartAsync();
        var job = await cluster.SubmitAsync(seconds: 20);
        await WaitFor.TrueAsync(() => cluster.Target.Log.Count > NetworkCluster.Rate);
        var (gate, manager) = (await LeaderOfAsync(cluster, job), ManagerOfWorker(cluster));

        await cluster.Network.CutAsync([gate.Host, manager.Host], cluster.HostsOf(""));

        cluster.Gate = cluster.Nodes.First(node => node.Role == "gate" && node != gate).Id;
        await cluster.CompletesUndisturbedAsync(job);
    }

    private static async Task<NetworkNode> LeaderOfAsync(NetworkCluster cluster, string job)
    {
        Assert.True(JobId.TryParse(job, out var id));
        var told = await cluster.RunAsync("status", "--cluster", "--json");
        var gate = JsonSerializer.Deserialize(told.Out, ApiJson.Compact.ClusterJson)!.Replicas[0];
        return cluster[gate.Groups.First(group => group.Group == id.Group).Primary];
    }

    // Only a leader registers workers. Lines of the log begin with their time.
    private static NetworkNode ManagerOfWorker(NetworkCluster cluster) => cluster.Nodes
        .Where(node => node.Role == "manager")
        .MaxBy(node => node.Process.ErrorLines.LastOrDefault(IsJoin), StringComparer.Ordinal)!;

    private static bool IsJoin(string line) => line.Contains("worker-1 joined", StringComparison.Ordinal);
}
