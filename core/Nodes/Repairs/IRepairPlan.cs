using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Decides which contents a command gives to data directories.</summary>
public interface IRepairPlan
{
    /// <summary>The name of the command, for messages.</summary>
    string Command { get; }

    /// <summary>The directories that it may change.</summary>
    IReadOnlyList<string> Places { get; }

    /// <summary>The nodes of the first places, in the same order.</summary>
    IReadOnlyList<NodeId> Nodes { get; }

    /// <param name="found">In the order of <see cref="Places"/>. None is in the middle of a repair.</param>
    RepairDecision Decide(IReadOnlyList<FoundDirectory> found);
}

/// <param name="Refusal">Why nothing is changed, and what to do; null if the contents may be written.</param>
public sealed record RepairDecision(string? Refusal, IReadOnlyList<NewContents> Contents)
{
    public static RepairDecision Refuse(string refusal) => new(refusal, []);
}

/// <summary>What replaces the contents of one directory.</summary>
/// <param name="Commands">They fill an empty folder.</param>
public sealed record NewContents(FoundDirectory Directory, IReadOnlyList<DiskCommand> Commands)
{
    /// <summary>The files and folders that must leave.</summary>
    public IReadOnlyList<string> OldNames { get; init; } = Directory.DataNames;

    /// <summary>The new folder that keeps them; null if they are deleted.</summary>
    public string? Aside { get; init; }
}

/// <summary>A gate or manager whose directory a command writes.</summary>
/// <param name="Nonce">Random.</param>
public sealed record RepairTarget(NodeId Node, Topology Topology, string Place, ulong Nonce, WallTime Now)
{
    internal DataLayout Layout => DataLayout.Of(Topology, Node);

    internal DiskStart Start => new(
        new WalIdentity(Topology.ClusterId, Node), Nonce, Now, Topology.CopiesOf(Node), EmptyDisk.Unknown);

    /// <summary>The ledger groups that the node keeps.</summary>
    internal IReadOnlyList<int> Groups =>
    [
        .. Enumerable.Range(0, Topology.LedgerGroups).Where(group => Layout.ReplicasOf(group).Contains(Node)),
    ];

    /// <summary>Adds the record of its layout to the node's state.</summary>
    internal IReadOnlyList<DiskCommand> WithLayout(DiskPlan state, LayoutOrigin origin) =>
        [.. state.Commands, .. new LayoutFile(Layout, origin).Write()];
}
