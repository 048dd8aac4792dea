using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Manager;

/// <content>What probes read of a manager.</content>
public sealed partial class ManagerNode : IServingNode
{
    public ClusterHistory History => _replicas.History.Own;

    /// <inheritdoc/>
    public bool DiskHangs => _replicas.DiskHangs;

    /// <inheritdoc/>
    public string? WhyNotReady(Instant now) => _replicas.WhyNotReady(now);
}
