using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>Copies the data of gates and managers, checks such copies, and makes new nodes from them.
/// </summary>
public static class NodeBackup
{
    /// <summary>A running node deletes old files, and may still fetch a new one.</summary>
    private static readonly TimeSpan SettlesWithin = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Copies the data of a node, which may run, into a new directory.</summary>
    /// <returns>The backup, as it was read back.</returns>
    /// <exception cref="DataDirectoryException">There is nothing to copy, or no place for it.</exception>
    public static NodeCopy Copy(NodeSettings node, string into)
    {
        RepairHost.Run(new BackupPlan(Take(node.DataDirectory), into));
        return Check(into);
    }

    /// <exception cref="DataDirectoryException">The backup is not whole.</exception>
    public static NodeCopy Check(string backup) => NodeCopy.CheckBackup(Read(backup), out var fault)
        ?? throw new DataDirectoryException($"{backup} is not a whole backup: {fault}");

    /// <summary>Makes the data directories of gates, or of managers, from backups.</summary>
    /// <exception cref="DataDirectoryException">The backups are not enough, or a directory cannot be
    /// written.</exception>
    public static RestorePlan Restore(IReadOnlyList<NodeSettings> nodes, IReadOnlyList<string> backups)
    {
        var plan = new RestorePlan([.. nodes.Select(NodeDisk.CreateTarget)], [.. backups.Select(Read)]);
        RepairHost.Run(plan);
        return plan;
    }

    private static FoundDirectory Read(string backup) => RepairHost.ReadUnlocked(backup)
        ?? throw new DataDirectoryException($"{backup} changes while it is read");

    private static NodeCopy Take(string place)
    {
        var began = TimeProvider.System.GetTimestamp();
        var isRunning = Directory.Exists(place) && DataDirectory.IsInUse(place);
        for (var tries = 1; ; tries++)
        {
            var fault = "its files change too fast";
            var copy = RepairHost.ReadUnlocked(place) is { } data ? NodeCopy.Take(data, out fault) : null;
            var hasWaited = tries > 2 && TimeProvider.System.GetElapsedTime(began) > SettlesWithin;
            if (copy is { Missing: [] } || hasWaited || !isRunning)
                return copy ?? throw new DataDirectoryException($"{place} cannot be copied: {fault}");
            Thread.Sleep(Pause);
        }
    }
}
