using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>Copies the data of gates and managers, and makes new ones from copies.</summary>
public static class NodeBackup
{
    private const int TriesMax = 50;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Copies the data of a node, which may run, into a new directory.</summary>
    /// <returns>A line for each file of ended jobs that is missing or damaged.</returns>
    /// <exception cref="DataDirectoryException">There is nothing to copy, or no place for it.</exception>
    public static IReadOnlyList<string> Copy(NodeSettings node, string into)
    {
        var from = node.DataDirectory;
        if (!Directory.Exists(from)) throw new DataDirectoryException($"{from} does not exist");
        if (Directory.Exists(into) && Directory.EnumerateFileSystemEntries(into).Any())
            throw new DataDirectoryException($"{into} is not empty; name a new directory for each copy");
        using var directory = DataDirectory.Open(into);
        // The files are private in any case, also if the directory cannot be closed.
        PrivateData.Close(into);
        // A running node deletes old files and adds new ones. So copy files both before and after the log.
        CopyJobFiles(from, into, _ => true);
        directory.ExecuteAll(ReadLog(from).Commands);
        var early = JobFileDirectory.In(into).Kept().ToHashSet();
        CopyJobFiles(from, into, file => !early.Contains(file));

        var ledgers = new LedgerCopies();
        if (DiskIdentity.IsEmptied(AddCopy(into, ledgers))
            || Enumerable.Range(0, node.Topology.LedgerGroups).Any(ledgers.IsLost))
            throw new DataDirectoryException(
                $"{into} is incomplete: {node.Id} has lost its disk, and has not fetched all its jobs yet. "
                + "Back it up again when it is ready");
        if (node.Role != NodeRole.Gate) return [];
        var archive = CopiedArchive.FilesOf(ledgers, () => LedgerOf(node.Topology)) ?? throw Unreadable(into);
        return [.. FaultsIn(into, archive)];
    }

    /// <summary>Makes the data directories of new gates from copies of an earlier cluster's gates.</summary>
    /// <param name="onHeld">Is told of each open job. The new gates hold it.</param>
    /// <returns>A line for each file of ended jobs that is missing or damaged.</returns>
    /// <exception cref="DataDirectoryException">The copies are not enough, or a directory is in
    /// use.</exception>
    public static IReadOnlyList<string> Restore(
        IReadOnlyList<NodeSettings> gates, IReadOnlyList<string> copies, Action<string>? warn = null,
        Action<JobSummary>? onHeld = null)
    {
        var ledgers = new LedgerCopies();
        var layouts = new LayoutCopies();
        foreach (var copy in copies) AddCopy(copy, ledgers, layouts);
        if (layouts.Refusal(gates[0].Topology, ledgers) is { } refusal)
            throw new DataDirectoryException(refusal);
        if (layouts.Warning(gates[0].Topology, ledgers) is { } warning) warn?.Invoke(warning);
        var (held, archive) = CopiedJobs.Hold(ledgers, () => LedgerOf(gates[0].Topology))
            ?? throw Unreadable(string.Join(", ", copies));
        var faults = new List<string>();
        RefuseUsed(gates);
        foreach (var gate in gates)
        {
            var groups = Enumerable.Range(0, gate.Topology.LedgerGroups)
                .Where(group => gate.Topology.ReplicasOfGroup(group).Contains(gate.Id)).ToList();
            WriteLog(gate, ledgers.RecordsOf(groups));
            foreach (var copy in copies)
                CopyJobFiles(copy, gate.DataDirectory, one => !one.IsArchive || groups.Contains(one.Group));
            faults.AddRange(FaultsIn(gate.DataDirectory, archive.Where(one => groups.Contains(one.Group))));
        }

        foreach (var job in held) onHeld?.Invoke(job);
        return [.. faults.Distinct()];
    }

    /// <summary>Makes the data directories of a datacenter's managers from copies of those that are left.
    /// </summary>
    /// <exception cref="DataDirectoryException">A copy does not fit, or a directory has data.</exception>
    public static void RestoreManagers(
        IReadOnlyList<NodeSettings> managers, IReadOnlyList<string> copies, WallTime now)
    {
        var ledgers = new LedgerCopies();
        var layouts = new LayoutCopies();
        foreach (var copy in copies) AddCopy(copy, ledgers, layouts);
        foreach (var manager in managers)
            if (layouts.RefusalFor(manager.Id, manager.Topology, ledgers) is { } refusal)
                throw new DataDirectoryException(refusal);
        RefuseUsed(managers);
        foreach (var manager in managers)
        {
            var place = manager.Topology.ReplicasOf(manager.Id, group: 0).ToList().IndexOf(manager.Id);
            var mark = StartDecision.DrawLife(now, (ulong)Random.Shared.NextInt64() << 1);
            WriteLog(manager, ledgers.RecordsOfManager(ClusterHistory.Of(place, mark)));
            foreach (var copy in copies) CopyJobFiles(copy, manager.DataDirectory, _ => true);
        }
    }

    private static void RefuseUsed(IEnumerable<NodeSettings> nodes)
    {
        foreach (var path in nodes.Select(node => node.DataDirectory))
            if (File.Exists(Path.Combine(path, WalFiles.Identity)))
                throw new DataDirectoryException(
                    $"{path} already belongs to a node; stop it, and move the directory away");
    }

    private static void WriteLog(NodeSettings node, IEnumerable<ReadOnlyMemory<byte>> records)
    {
        NodeDisk.Init(node);
        using var store = WalStore.Open(
            node.DataDirectory, NodeDisk.OwnerOf(node), WalOptions.Default, _ => { }, _ => { }, _ => { });
        foreach (var record in records) store.Append(new WalRecord(WalRecordKind.LogEntry, record));
        store.Flush();
    }

    private static DiskPlan ReadLog(string from)
    {
        for (var tries = 1; ; tries++)
        {
            var plan = DataDirectory.ReadUnlocked(from) is { } files ? DiskCopy.Write(files) : null;
            if (plan is { Fault: null }) return plan;
            if (tries == TriesMax)
                throw new DataDirectoryException(
                    $"{from} cannot be copied: {plan?.Fault?.Message ?? "its files change too fast"}");
            Thread.Sleep(Pause);
        }
    }

    private static IReadOnlyList<DiskFile> AddCopy(
        string copy, LedgerCopies ledgers, LayoutCopies? layouts = null)
    {
        var files = (Directory.Exists(copy) ? DataDirectory.ReadUnlocked(copy) : null) ?? [];
        var opened = DiskCopy.Open(files, out var fault);
        if (opened is not var (owner, log) || fault is not null)
            throw new DataDirectoryException($"{copy} is not a copy of a data directory: {fault?.Message}");
        if (!ledgers.TryAdd(log.Snapshot, log.Records.Select(record => record.Payload)))
            throw new DataDirectoryException($"this release cannot read {copy}");
        layouts?.Add(owner, files);
        return files;
    }

    /// <summary>An empty ledger with a gate's limits.</summary>
    internal static JobLedger LedgerOf(Topology topology) =>
        new GateNode(topology.Gates[0], topology, GateConfig.Default).Ledger;

    private static DataDirectoryException Unreadable(string copies) =>
        new($"this release cannot read the jobs in {copies}");

    private static IEnumerable<string> FaultsIn(string directory, IEnumerable<FileId> needed)
    {
        var files = JobFileDirectory.In(directory);
        foreach (var file in needed)
        {
            var place = files.PathOf(file);
            if (!File.Exists(place)) yield return $"files/{file.Name} is missing";
            else if (!file.Matches(File.ReadAllBytes(place))) yield return $"files/{file.Name} is damaged";
        }
    }

    private static void CopyJobFiles(string from, string into, Func<FileId, bool> isWanted)
    {
        var (source, target) = (JobFileDirectory.In(from), JobFileDirectory.In(into));
        foreach (var file in source.Kept().Where(isWanted))
        {
            target.Make();
            // An earlier copy may have it damaged.
            var place = target.PathOf(file);
            if (File.Exists(place) && file.Matches(File.ReadAllBytes(place))) continue;
            try
            {
                File.Copy(source.PathOf(file), target.PartialPathOf(file), overwrite: true);
            }
            // The running node has just deleted it.
            catch (FileNotFoundException)
            {
                continue;
            }

            // The copy has the mode of its source, which may have come from an archive or another host.
            Os.Files.MakeReadOnly(target.PartialPathOf(file));
            using (var copied = File.OpenHandle(target.PartialPathOf(file))) RandomAccess.FlushToDisk(copied);
            File.Move(target.PartialPathOf(file), place, overwrite: true);
            Os.Files.SyncNames(Path.GetDirectoryName(place)!);
        }
    }
}
