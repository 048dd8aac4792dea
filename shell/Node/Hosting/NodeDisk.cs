using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What is done to a node's disk while the node does not run.</summary>
public static class NodeDisk
{
    /// <summary>Whose directory the one of these settings is.</summary>
    public static DiskOwner OwnerOf(NodeSettings settings) => new(
        settings.Topology.ClusterId, settings.Id, settings.Topology.CopiesOf(settings.Id))
    {
        Layout = LayoutOf(settings),
    };

    /// <summary>Makes the directories of a new cluster's nodes.</summary>
    /// <param name="keepsUsed">Whether a directory with which its node has already run is no fault.</param>
    /// <returns>The nodes that had no directory.</returns>
    /// <exception cref="DataDirectoryException">There is a node, or a directory cannot be written.
    /// </exception>
    public static IReadOnlyList<NodeId> Init(IEnumerable<NodeSettings> nodes, bool keepsUsed = false)
    {
        var withDisk = nodes.Where(node => node.DataDirectory.Length > 0);
        var plan = new InitPlan([.. withDisk.Select(CreateTarget)], keepsUsed);
        RepairHost.Run(plan);
        return plan.Created;
    }

    /// <summary>Begins a life of a node whose disk is lost.</summary>
    /// <param name="incarnation">The life's number; null for one above all that are known.</param>
    /// <exception cref="DataDirectoryException">The directory is another node's or cannot be written, the
    /// node is running, or nobody else keeps what it kept.</exception>
    public static RecoverPlan Recover(NodeSettings settings, long? incarnation)
    {
        var plan = new RecoverPlan(CreateTarget(settings), incarnation);
        RepairHost.Run(plan);
        return plan;
    }

    internal static RepairTarget CreateTarget(NodeSettings node)
    {
        var now = new WallTime(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return new RepairTarget(node.Id, node.Topology, node.DataDirectory, RepairHost.DrawNonce(), now);
    }

    /// <summary>Why the node would not start with this topology. Null if it would, or if this host has no
    /// directory of this node. Changes nothing, so the node may run.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It belongs to another user.</exception>
    public static string? LayoutRefusal(NodeSettings settings)
    {
        var path = settings.DataDirectory;
        if (!Directory.Exists(path)) return null;
        var files = DataDirectory.ReadUnlocked(path, name => name is WalFiles.Identity or WalFiles.Layout)
            ?? [];
        var own = new WalIdentity(settings.Topology.ClusterId, settings.Id);
        if (!files.Any(file => own.Equals(IdentityFile.OwnerOf(file)))) return null;
        if (LayoutFile.In(files) is null)
            files = DataDirectory.ReadUnlocked(path) ?? throw new IOException("its files change too fast");
        return LayoutDecision.Of(settings.Id, LayoutOf(settings), files).Refusal;
    }

    private static DataLayout LayoutOf(NodeSettings settings) =>
        DataLayout.Of(settings.Topology, settings.Id);
}
