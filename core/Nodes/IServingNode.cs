using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>A gate, manager or worker, as a load balancer or a probe sees it.</summary>
public interface IServingNode
{
    /// <summary>Why the node is cut off from those that it needs for its work; null if it is not.</summary>
    string? WhyNotReady(Instant now);

    /// <summary>Whether the disk of its log has stopped confirming records.</summary>
    bool DiskHangs => false;
}
