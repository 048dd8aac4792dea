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

    /// <inheritdoc cref="NodeCondition.WantedCores"/>
    IReadOnlyList<(string Datacenter, int Cores)> WantedCores { get; }

    /// <inheritdoc cref="NodeCondition.Crashes"/>
    IReadOnlyList<NodeCrash> Crashes { get; }

    /// <summary>Answers within the gate's own deadlines; cancelling gives up the answer and not the
    /// request.</summary>
    Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation);
}

/// <summary>A gate that runs in this process.</summary>
public sealed class HostedGate(Func<RunningNode> current, Topology topology, MetricsRegistry metrics)
    : HostedNode(current, topology, metrics), IGateApi
{
    public HostedGate(RunningNode node, Topology topology, MetricsRegistry metrics)
        : this(() => node, topology, metrics) => Invariant.Holds(node.Cluster is not null);

    public ClusterMonitor Cluster => Node.Cluster!;

    public int WaitingJobs => Node.Condition?.WaitingJobs ?? 0;

    public IReadOnlyList<(string Datacenter, int Cores)> WantedCores => Node.Condition?.WantedCores ?? [];

    public IReadOnlyList<NodeCrash> Crashes => Node.Condition?.Crashes ?? [];

    public Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation) =>
        Node.AskAsync(request, cancellation);
}
