using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>A gate, manager or worker as its HTTP API sees it; called from many threads.</summary>
public interface INodeApi
{
    NodeId Id { get; }

    Topology Topology { get; }

    /// <summary>Why the node is not ready, in words; null while it is.</summary>
    string? WhyNotServing { get; }

    /// <inheritdoc cref="NodeHost.IsStuck"/>
    bool IsStuck { get; }

    /// <summary>What the node's disk has no room for; null while it has. Meanwhile a gate takes requests and
    /// has other gates carry them out.</summary>
    DiskShortage? DiskShortage { get; }

    /// <inheritdoc cref="IServingNode.DiskHangs"/>
    bool DiskHangs { get; }

    MetricsRegistry Metrics { get; }
}

/// <summary>A node that runs in this process.</summary>
/// <param name="current">A node that starts again is another object.</param>
public class HostedNode(Func<RunningNode> current, Topology topology, MetricsRegistry metrics) : INodeApi
{
    public HostedNode(RunningNode node, Topology topology, MetricsRegistry metrics)
        : this(() => node, topology, metrics)
    {
    }

    protected RunningNode Node => current();

    public NodeId Id => Node.Id;

    public Topology Topology => topology;

    public MetricsRegistry Metrics => metrics;

    public string? WhyNotServing => Node switch
    {
        { IsStuck: true } => $"{Id} is stuck; restart it",
        { IsServing: true, IsDraining: true, Cluster: null } => $"{Id} is about to stop",
        { IsServing: true, IsDraining: true } => $"{Id} is about to stop; use another gate",
        { IsServing: true } => Node.Condition?.WhyNotReady,
        { Completion.IsFaulted: true } => $"{Id} has failed; see its log",
        { Completion.IsCompleted: true } => $"{Id} has stopped",
        _ => $"{Id} is starting or stopping",
    };

    public bool IsStuck => Node.IsStuck;

    public DiskShortage? DiskShortage => Node.DiskShortage;

    public bool DiskHangs => Node.Condition is { DiskHangs: true };
}
