using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>A node that keeps replicas of ledger groups, read-only for checkers and tests.</summary>
public interface IReplicaNode : INode
{
    IReadOnlyCollection<VsrReplica> Replicas { get; }

    /// <summary>The nodes whose disks are full, as far as this one knows.</summary>
    IEnumerable<NodeId> FullDisks { get; }

    /// <summary>The group's state in this node's ledger, as a snapshot keeps it.</summary>
    ReadOnlyMemory<byte> StateOf(int group);
}
