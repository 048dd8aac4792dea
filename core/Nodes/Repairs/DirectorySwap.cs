using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Plans the commands that replace the contents of several directories, as a two-phase commit.
/// </summary>
/// <remarks>First every directory gets its new contents beside the old, and then a <see cref="RepairMark"/>.
/// No node starts with a marked directory. The first mark that is renamed to "decided" is the commit. After
/// it, no command needs room for a file.
/// After an error or a kill before the commit, the next run takes everything back. After the commit, it
/// finishes the swap. A mark names all nodes of its repair, so a run that lacks one of their directories is
/// refused.</remarks>
internal sealed class DirectorySwap(IReadOnlyList<FoundDirectory> found, Outbox<PlacedCommand> outbox)
{
    /// <summary>Whether a repair was interrupted after its commit.</summary>
    public bool IsDecided => found.Any(directory => directory.Has(WalFiles.RepairDecided));

    public static bool IsCommit(DiskCommand command) =>
        command is DiskCommand.Rename { To: WalFiles.RepairDecided };

    /// <summary>The directory as <see cref="TakeBack"/> leaves it.</summary>
    public static FoundDirectory WithoutLeftovers(FoundDirectory directory) => directory with
    {
        Files = [.. directory.Files.Where(file => !IsLeftover(file.Name.Split('/')[0]))],
    };

    /// <summary>Why an earlier repair can neither be finished nor taken back; null if it can.</summary>
    /// <param name="given">The nodes whose directories were found.</param>
    public string? FindObstacle(IReadOnlyList<NodeId> given)
    {
        foreach (var directory in found)
        {
            if (RepairMark.FindFault(directory.Files) is not { } fault) continue;
            if (FindMark(directory) is not { } mark) return $"{directory.Place}: {fault.Message}";

            // The first directory tells whether there is a commit. To finish one takes all of them.
            var needed = IsDecided ? mark.Nodes : mark.Nodes.Take(1);
            var missing = needed.Except(given.Select(node => node.Name)).ToList();
            if (missing.Count > 0)
                return $"an earlier {mark.Command} has not finished; run it again, also with the files of "
                    + string.Join(", ", missing);
        }

        return null;
    }

    /// <summary>Deletes what a repair has written before its commit.</summary>
    public void TakeBack()
    {
        foreach (var directory in found)
        {
            // The mark goes first. Without the new contents, it would promise what is not there.
            foreach (var name in directory.Names.Where(IsLeftover).OrderBy(IsFolder))
            {
                if (IsFolder(name)) Emit(directory, new DiskCommand.DeleteFolder(name));
                else Emit(directory, new DiskCommand.Delete(name));
                Emit(directory, new DiskCommand.SyncDirectory());
            }
        }
    }

    public void Replace(IReadOnlyList<NewContents> contents, IRepairPlan plan, string run)
    {
        var changed = contents.Select(one => one.Directory.Place).ToList();
        List<string> nodes =
        [
            .. plan.Nodes.Zip(plan.Places).Where(node => changed.Contains(node.Second))
                .Select(node => node.First.Name),
        ];
        var changes = new List<Change>();
        foreach (var one in contents)
        {
            var aside = one.Aside ?? WalFiles.RepairOld;
            var mark = new RepairMark(plan.Command, run, aside, nodes, one.OldNames);
            changes.Add(new Change(one.Directory, mark, one.OldNames, Stage(one), IsDecided: false));
        }

        foreach (var change in changes) WriteMark(change.Directory, change.Mark);
        Finish(changes);
    }

    /// <summary>Finishes the repairs that have their commit, and returns their commands.</summary>
    public IReadOnlyList<string> FinishDecided()
    {
        var changes = found.Select(FindRest).OfType<Change>().ToList();
        var decided = changes.Where(change => change.IsDecided).Select(change => change.Mark.Run).ToList();
        changes.RemoveAll(change => !decided.Contains(change.Mark.Run));
        Finish(changes);
        return [.. changes.Select(change => change.Mark.Command)];
    }

    private static bool IsLeftover(string name) =>
        IsFolder(name) || name is WalFiles.RepairReady or WalFiles.RepairTemporary;

    private static bool IsFolder(string leftover) => leftover is WalFiles.RepairNew or WalFiles.RepairOld;

    public static RepairMark? FindMark(FoundDirectory directory) =>
        RepairMark.FindFile(directory.Files) is { } file ? RepairMark.Decode(file) : null;

    /// <summary>What a marked directory still has to move. An old name that is aside belongs to the new
    /// contents if the directory has it too.</summary>
    private static Change? FindRest(FoundDirectory directory)
    {
        if (FindMark(directory) is not { } mark) return null;

        var oldNames = mark.OldNames.Except(ListFolder(directory, mark.Aside)).Intersect(directory.Names);
        var newNames = ListFolder(directory, WalFiles.RepairNew);
        return new Change(directory, mark, [.. oldNames], newNames, directory.Has(WalFiles.RepairDecided));
    }

    private static List<string> ListFolder(FoundDirectory directory, string folder) =>
    [
        .. directory.Files.Select(file => file.Name.Split('/'))
            .Where(path => path.Length > 1 && path[0] == folder)
            .Select(path => path[1]).Distinct().Order(StringComparer.Ordinal),
    ];

    /// <summary>Writes the new contents into their folder, and returns their names.</summary>
    private List<string> Stage(NewContents contents)
    {
        var names = new SortedKeys<string>();
        Emit(contents.Directory, new DiskCommand.MakeFolder(WalFiles.RepairNew));
        foreach (var command in contents.Commands)
        {
            // Nobody reads the folder before it is complete, so one sync of its names is enough.
            if (command is DiskCommand.SyncDirectory { Folder: "" }) continue;
            Emit(contents.Directory, MoveIntoStaging(command));
            if (command is DiskCommand.CreateFile create) names.Add(create.Name);
            if (command is DiskCommand.MakeFolder folder) names.Add(folder.Name);
            if (command is DiskCommand.Rename rename && names.Remove(rename.From)) names.Add(rename.To);
        }

        Emit(contents.Directory, new DiskCommand.SyncDirectory(WalFiles.RepairNew));
        // A mark must not reach the disk before the name of the folder.
        Emit(contents.Directory, new DiskCommand.SyncDirectory());
        return [.. names];
    }

    private static DiskCommand MoveIntoStaging(DiskCommand command) => command switch
    {
        DiskCommand.CreateFile create => create with { Name = Staged(create.Name) },
        DiskCommand.Write write => write with { Name = Staged(write.Name) },
        DiskCommand.CopyFile copy => copy with { Name = Staged(copy.Name) },
        DiskCommand.SyncFile sync => new DiskCommand.SyncFile(Staged(sync.Name)),
        DiskCommand.SyncDirectory sync => new DiskCommand.SyncDirectory(Staged(sync.Folder)),
        DiskCommand.MakeFolder make => new DiskCommand.MakeFolder(Staged(make.Name)),
        DiskCommand.Rename rename => new DiskCommand.Rename(Staged(rename.From), Staged(rename.To)),
        _ => throw new UnreachableException($"unhandled {command}"),
    };

    private static string Staged(string name) => $"{WalFiles.RepairNew}/{name}";

    private void WriteMark(FoundDirectory directory, RepairMark mark)
    {
        var bytes = mark.Encode();
        Emit(directory, new DiskCommand.CreateFile(WalFiles.RepairTemporary, bytes.Length));
        Emit(directory, new DiskCommand.Write(WalFiles.RepairTemporary, 0, bytes));
        Emit(directory, new DiskCommand.SyncFile(WalFiles.RepairTemporary));
        Emit(directory, new DiskCommand.Rename(WalFiles.RepairTemporary, WalFiles.RepairReady));
        Emit(directory, new DiskCommand.SyncDirectory());
    }

    private void Finish(List<Change> changes)
    {
        // All are decided before one may start. Otherwise a later run could take the rest for undecided.
        foreach (var change in changes)
        {
            if (!change.IsDecided)
                Emit(change.Directory, new DiskCommand.Rename(WalFiles.RepairReady, WalFiles.RepairDecided));
            Emit(change.Directory, new DiskCommand.SyncDirectory());
        }

        foreach (var change in changes)
        {
            MoveOld(change);
            MoveNew(change);
        }
    }

    private void MoveOld(Change change)
    {
        var (directory, aside) = (change.Directory, change.Mark.Aside);
        if (change.Mark.OldNames.Count == 0) return;

        if (!directory.Has(aside)) Emit(directory, new DiskCommand.MakeFolder(aside));
        Emit(directory, new DiskCommand.SyncDirectory());
        foreach (var name in change.OldNames)
            Emit(directory, new DiskCommand.Rename(name, $"{aside}/{name}"));
        Emit(directory, new DiskCommand.SyncDirectory(aside));
        Emit(directory, new DiskCommand.SyncDirectory());
    }

    private void MoveNew(Change change)
    {
        var directory = change.Directory;
        foreach (var name in change.NewNames) Emit(directory, new DiskCommand.Rename(Staged(name), name));
        Emit(directory, new DiskCommand.SyncDirectory(WalFiles.RepairNew));
        Emit(directory, new DiskCommand.SyncDirectory());
        Emit(directory, new DiskCommand.Delete(WalFiles.RepairDecided));
        Emit(directory, new DiskCommand.SyncDirectory());
        // If these come back after a crash, the next start deletes them.
        Emit(directory, new DiskCommand.DeleteFolder(WalFiles.RepairNew));
        if (change.Mark is { Aside: WalFiles.RepairOld, OldNames.Count: > 0 })
            Emit(directory, new DiskCommand.DeleteFolder(WalFiles.RepairOld));
    }

    private void Emit(FoundDirectory directory, DiskCommand command) =>
        outbox.Emit(new PlacedCommand(directory.Place, command));

    /// <summary>The moves that one directory needs.</summary>
    private sealed record Change(
        FoundDirectory Directory, RepairMark Mark, IReadOnlyList<string> OldNames,
        IReadOnlyList<string> NewNames, bool IsDecided);
}
