using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What a resize did.</summary>
/// <param name="IsResumed">Whether it finished an interrupted run first.</param>
/// <param name="Aside">The folder in each directory with its earlier data; null without moves.</param>
internal sealed record Resized(bool IsResumed, IReadOnlyList<LedgerMove> Moves, string? Aside);

/// <summary>Gives a stopped cluster other gates or managers, and keeps its ledgers.</summary>
/// <param name="nodes">Gates and managers, as their new files describe them.</param>
/// <param name="removed">The data directories of nodes that leave.</param>
internal sealed class NodeResize(IReadOnlyList<NodeSettings> nodes, IReadOnlyList<string> removed)
{
    private readonly Dictionary<string, DataDirectory> _locked = [];

    /// <summary>Called before each change, so that a test can stop there.</summary>
    public Action BeforeStep { get; init; } = () => { };

    private Topology Topology => nodes[0].Topology;

    private IEnumerable<string> Places => nodes.Select(node => node.DataDirectory).Concat(removed);

    /// <exception cref="DataDirectoryException">It is not safe, or a disk is full.</exception>
    public Resized Run()
    {
        try
        {
            foreach (var place in Places.Where(Directory.Exists)) Lock(place);
            var isResumed = Swap().Resume([.. nodes.Select(node => node.Id.Name)]);
            var decision = ResizeDecision.Of(Topology, [.. nodes.Select(node => node.Id)], Found());
            if (decision.Refusal is { } refusal) throw Refused(refusal);
            Swap().Abandon();
            return new Resized(
                isResumed, decision.Moves, decision.Moves.Count > 0 ? Replace(decision.Moves) : null);
        }
        finally
        {
            foreach (var directory in _locked.Values) directory.Dispose();
        }
    }

    private ResizeSwap Swap() => new([.. Places.Where(_locked.ContainsKey).Distinct()], BeforeStep);

    private void Lock(string place)
    {
        if (_locked.ContainsKey(place)) return;
        try
        {
            _locked[place] = DataDirectory.Lock(place);
            Os.Files.CopyOwner(place, Path.Combine(place, DataDirectory.LockFile));
        }
        catch (DataDirectoryException e)
        {
            throw Refused($"stop all nodes first, and give each its own directory: {e.Message}");
        }
    }

    private List<StoppedNode> Found()
    {
        List<StoppedNode> found =
            [.. _locked.Select(one => StoppedNode.Of(one.Key, one.Value.Read())).OfType<StoppedNode>()];
        foreach (var node in nodes)
            if (found.Find(one => one.Place == node.DataDirectory && one.Owner.Node != node.Id) is { } other)
                throw Refused($"{other.Place} is of {other.Owner.Node}; give {node.Id} another directory");
        return found;
    }

    private string Replace(IReadOnlyList<LedgerMove> moves)
    {
        var members = new List<(string Node, string Directory)>();
        try
        {
            foreach (var move in moves)
            {
                var archive = ArchiveOf(move);
                foreach (var node in nodes.Where(node => move.Members.Contains(node.Id)))
                {
                    BeforeStep();
                    Lock(node.DataDirectory);
                    Stage(node, move, archive);
                    members.Add((node.Id.Name, node.DataDirectory));
                }
            }
        }
        // The earlier nodes may start again, and need the room.
        catch (Exception e) when (e is DataDirectoryException or IOException)
        {
            Swap().Abandon();
            throw;
        }

        var sources = moves.SelectMany(move => move.Sources).Select(source => source.Place);
        return Swap().Commit(members, sources.Except(members.Select(member => member.Directory)));
    }

    private IReadOnlyList<FileId> ArchiveOf(LedgerMove move) => move.To.Managers.Count > 0
        ? []
        : CopiedArchive.FilesOf(move.Copies, () => NodeBackup.LedgerOf(Topology))
        ?? throw Refused("this release cannot read the jobs of the gates");

    private static void Stage(NodeSettings node, LedgerMove move, IReadOnlyList<FileId> archive)
    {
        var (staging, groups) = (ResizeSwap.StagingOf(node.DataDirectory), move.GroupsOf(node.Id));
        NodeDisk.Init(node with { DataDirectory = staging });
        WriteLog(staging, NodeDisk.OwnerOf(node), move.Copies.RecordsOf(groups));
        var files = JobFileDirectory.In(staging);
        foreach (var source in move.Sources.Select(source => JobFileDirectory.In(source.Place)))
            foreach (var file in source.Kept().Where(file => !file.IsArchive || groups.Contains(file.Group)))
                CopyIfIntact(file, source, files);
        foreach (var file in archive.Where(file => groups.Contains(file.Group)))
            if (!File.Exists(files.PathOf(file)))
                throw Refused(
                    $"no directory has an intact files/{file.Name}, which holds ended jobs. Add the "
                    + "directories of the other gates, or copy the file from a backup");
        // Root may do this for the user of a service.
        foreach (var made in Directory.EnumerateFileSystemEntries(staging, "*", SearchOption.AllDirectories))
            Os.Files.CopyOwner(node.DataDirectory, made);
    }

    /// <summary>Returns only when all records are on the disk.</summary>
    private static void WriteLog(string directory, DiskOwner owner, IEnumerable<ReadOnlyMemory<byte>> records)
    {
        var (appended, durable, fault) = (0L, 0L, "the disk is full");
        using (var store = WalStore.Open(
            directory, owner, WalOptions.Default, lsn => durable = lsn, _ => { }, e => fault = e.Message))
        {
            foreach (var record in records)
            {
                store.Append(new WalRecord(WalRecordKind.LogEntry, record));
                appended++;
            }

            store.Flush();
        }

        if (durable < appended) throw Refused($"cannot write {directory}: {fault}");
    }

    private static void CopyIfIntact(FileId file, JobFileDirectory from, JobFileDirectory into)
    {
        var place = into.PathOf(file);
        if (File.Exists(place)) return;
        var bytes = File.ReadAllBytes(from.PathOf(file));
        if (!file.Matches(bytes)) return;
        into.Make();
        DurableFile.Write(Path.GetDirectoryName(place)!, file.Name, bytes);
        Os.Files.MakeReadOnly(place);
    }

    private static DataDirectoryException Refused(string reason) => new($"did not resize: {reason}");
}
