using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes.Layouts;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>The data of one gate or manager, which a restore can use.</summary>
public sealed record NodeCopy(FoundDirectory Directory, StoppedNode Node, CopiedJobs Jobs)
{
    /// <summary>The files that its jobs need, and that it lacks or has damaged.</summary>
    public IReadOnlyList<FileId> Missing => JobFileCopies.ListMissing(Jobs.Files, [Directory]);

    public JobCount Count => Jobs.Count(Missing);

    /// <summary>Checks a backup. Null, with the fault, if it is not whole.</summary>
    public static NodeCopy? CheckBackup(FoundDirectory backup, out string fault)
    {
        if (OpenBackup(backup, out fault) is not { } node) return null;
        return Read(backup, node, out fault);
    }

    /// <summary>Takes what was read from the directory of a node, which may run. Null, with the fault, if
    /// that is no copy.</summary>
    public static NodeCopy? Take(FoundDirectory data, out string fault)
    {
        if (Open(data, out fault) is not { } node) return null;
        return Read(data, node, out fault);
    }

    /// <summary>Opens the log of a backup. Null, with the fault, if it is not whole.</summary>
    internal static StoppedNode? OpenBackup(FoundDirectory backup, out string fault)
    {
        var damage = RepairMark.FindFault(backup.Files)?.Message ?? BackupManifest.FindFault(backup);
        if (damage is null) return Open(backup, out fault);

        fault = damage;
        return null;
    }

    private static StoppedNode? Open(FoundDirectory directory, out string fault)
    {
        var node = StoppedNode.Of(directory.Place, directory.Files);
        fault = node is null ? $"it has no valid file '{WalFiles.Identity}'" : node.Damage ?? "";
        return node is { IsDamaged: false } ? node : null;
    }

    private static NodeCopy? Read(FoundDirectory directory, StoppedNode node, out string fault)
    {
        var ledgers = new LedgerCopies();
        node.AddTo(ledgers);
        if (DiskIdentity.IsEmptied(directory.Files) || ledgers.HasLostGroup)
        {
            fault = $"{node.Owner.Node} has lost its disk, and has not fetched all its jobs yet. Back it up "
                + "again when it is ready";
            return null;
        }

        fault = "this release cannot read its jobs";
        var jobs = ReadJobs(ledgers, node.Record?.Layout);
        return jobs is null ? null : new NodeCopy(directory, node, jobs);
    }

    // Early releases recorded no layout, and backed up only gates.
    private static CopiedJobs? ReadJobs(LedgerCopies ledgers, DataLayout? layout)
    {
        if (layout?.Managers.Count > 0) return CopiedJobs.ReadManagers(ledgers);

        var groups = layout?.LedgerGroups ?? (ledgers.Groups.DefaultIfEmpty().Max() + 1);
        return CopiedJobs.ReadGates(ledgers, groups);
    }
}
