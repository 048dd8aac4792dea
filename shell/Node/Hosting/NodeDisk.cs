using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What <c>init</c> does with a directory that belongs to the node already.</summary>
public enum ExistingDisk : byte { Refuse, KeepIfUnused, Keep }

/// <summary>What is done to a node's disk while the node does not run.</summary>
public static class NodeDisk
{
    /// <summary>Whose directory the one of these settings is.</summary>
    public static DiskOwner OwnerOf(NodeSettings settings) => new(
        settings.Topology.ClusterId, settings.Id, settings.Topology.CopiesOf(settings.Id))
    {
        Layout = LayoutOf(settings),
    };

    /// <summary>Makes the directory that of a new node of a new cluster.</summary>
    /// <returns>False if it kept an existing directory.</returns>
    /// <exception cref="DataDirectoryException">There is a node, or what is left of one.</exception>
    /// <exception cref="DiskFailureException">The disk failed.</exception>
    public static bool Init(NodeSettings settings, ExistingDisk existing = ExistingDisk.Refuse)
    {
        using var directory = DataDirectory.Open(settings.DataDirectory);
        var files = directory.Read();
        var plan = DiskIdentity.Init(OwnerOf(settings).NewStart(), files);
        if (plan.Fault is { Verdict: WalVerdict.HasIdentity })
        {
            Refuse(LayoutDecision.Of(settings.Id, LayoutOf(settings), files).Refusal, settings);
            if (existing == ExistingDisk.Keep) return false;
            if (existing == ExistingDisk.KeepIfUnused && DiskIdentity.IsUnused(files)) return false;
        }

        Refuse(plan.Fault?.Message, settings);
        CarryOut(plan, LayoutOrigin.New, settings, directory);
        return true;
    }

    /// <summary>Begins a life of a node whose disk is lost.</summary>
    /// <param name="incarnation">The life's number; null for one above all that are known.</param>
    /// <exception cref="DataDirectoryException">The directory is another node's, the node is running, or
    /// nobody else keeps what it kept.</exception>
    /// <exception cref="DiskFailureException">The disk failed.</exception>
    public static DiskPlan Recover(NodeSettings settings, long? incarnation)
    {
        using var directory = DataDirectory.Open(settings.DataDirectory);
        var files = directory.Read();
        var plan = DiskIdentity.Recover(OwnerOf(settings).NewStart(), incarnation, files);
        Refuse(
            plan.Fault?.Message ?? LayoutDecision.Of(settings.Id, LayoutOf(settings), files).Refusal,
            settings);
        CarryOut(plan, LayoutOrigin.Unknown, settings, directory);
        return plan;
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

    private static void Refuse(string? refusal, NodeSettings settings)
    {
        if (refusal is null) return;
        throw new DataDirectoryException(
            $"did not change the data directory {settings.DataDirectory}: {refusal}");
    }

    private static void CarryOut(
        DiskPlan plan, LayoutOrigin origin, NodeSettings settings, DataDirectory directory)
    {
        var path = settings.DataDirectory;
        directory.ExecuteAll([.. plan.Commands, .. new LayoutFile(LayoutOf(settings), origin).Write()]);
        // What stays open is named by the node when it starts.
        PrivateData.Close(path);
        // Root may do this for the user of a service, who could not read root's private files.
        string?[] made = [WalFiles.Identity, WalFiles.Layout, DataDirectory.LockFile, plan.SetAside];
        foreach (var name in made.OfType<string>()) Os.Files.CopyOwner(path, Path.Combine(path, name));
    }
}
