using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Cli;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>Probes and metrics of running nodes.</summary>
public sealed class ProbeEndpointsTests
{
    private static readonly NodeId Manager = NodeId.Of("dc-a/manager-1");
    private static readonly NodeId Worker = NodeId.Of("dc-a/worker-1");

    [Fact]
    public async Task A_manager_and_a_worker_serve_probes_and_metrics_and_nothing_of_a_gate()
    {
        await using var served = await ServedCluster.StartAsync();
        var cluster = served.Cluster;
        foreach (var node in new[] { Manager, Worker }.Select(cluster.NodeOf))
        {
            var hosted = new HostedNode(node, cluster.Topology, cluster.Metrics);
            await using var server =
                await ApiServer.StartAsync(Api.Options, hosted, NullLogger.Instance, Api.Cancellation);
            using var client = new HttpClient { BaseAddress = new Uri(server.Url) };
            await WaitFor.TrueAsync(() => hosted.WhyNotServing is null);

            Assert.Equal("ready\n", await client.GetStringAsync("/readyz", Api.Cancellation));
            Assert.Contains(
                $"hyperscale_node_ready{{node=\"{node.Id}\"}} 1\n",
                await client.GetStringAsync("/metrics", Api.Cancellation), StringComparison.Ordinal);
            using var jobs = await client.GetAsync("/v1/jobs", Api.Cancellation);
            Assert.Equal(HttpStatusCode.NotFound, jobs.StatusCode);
        }

        using var answer = await served.Gates[0].GetAsync("/v1/cluster", Api.Cancellation);
        var nodes = (await Api.ReadAsync(answer, ApiJson.Compact.ClusterJson)).Nodes!;
        Assert.Equal(5, nodes.Count);
        foreach (var node in nodes)
            Assert.StartsWith(VersionJson.Own.Version, node.Version, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_gate_without_a_quorum_and_a_worker_without_a_manager_are_not_ready()
    {
        await using var served = await ServedCluster.StartAsync();
        var cluster = served.Cluster;
        var worker = new HostedNode(cluster.NodeOf(Worker), cluster.Topology, cluster.Metrics);
        foreach (var node in cluster.Gates.Skip(1).Append(cluster.NodeOf(Manager))) await node.CrashAsync();
        await WaitFor.TrueAsync(() => worker.WhyNotServing is not null);
        await WaitFor.TrueAsync(() => cluster.Gates[0].Condition!.WhyNotReady is not null);

        using var ready = await served.Gates[0].GetAsync("/readyz", Api.Cancellation);
        var problem = await Api.ProblemAsync(ready, HttpStatusCode.ServiceUnavailable);
        Assert.Equal("gate-1 reaches no quorum: no answer from gate-2, gate-3", problem.Detail);
        Assert.Contains("has no lease", worker.WhyNotServing, StringComparison.Ordinal);
    }
}
