using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>A gate as its HTTP API sees it; called from many threads.</summary>
public interface IGateApi : INodeApi
{
    ClusterMonitor Cluster { get; }

    /// <inheritdoc cref="NodeCondition.WaitingJobs"/>
    int WaitingJobs { get; }

    /// <summary>Answers within the gate's own deadlines; cancelling gives up the answer and not the
    /// request.</summary>
    Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation);
}

/// <summary>A gate that runs in this process.</summary>
public sealed class HostedGate : HostedNode, IGateApi
{
    private readonly RunningNode _node;

    public HostedGate(RunningNode node, Topology topology, MetricsRegistry metrics)
        : base(node, topology, metrics)
    {
        Invariant.Holds(node.Cluster is not null);
        _node = node;
        Cluster = node.Cluster;
    }

    public ClusterMonitor Cluster { get; }

    public int WaitingJobs => _node.Condition?.WaitingJobs ?? 0;

    public Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation) =>
        _node.AskAsync(request, cancellation);
}
