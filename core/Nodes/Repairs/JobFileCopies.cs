using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Takes each file of a job from the first directory that has it intact.</summary>
internal static class JobFileCopies
{
    public static string PathOf(FileId file) => $"{WalFiles.JobFiles}/{file.Name}";

    public static List<FileId> ListMissing(
        IEnumerable<FileId> files, IReadOnlyList<FoundDirectory> sources) =>
        [.. files.Where(file => FindSource(file, sources) is null)];

    /// <summary>Leaves out the files that no source has.</summary>
    public static List<DiskCommand> Plan(IEnumerable<FileId> files, IReadOnlyList<FoundDirectory> sources)
    {
        var commands = new List<DiskCommand>();
        foreach (var file in files)
        {
            if (FindSource(file, sources) is not { } source) continue;
            commands.Add(new DiskCommand.CopyFile(PathOf(file), source.Place, PathOf(file)));
            commands.Add(new DiskCommand.SyncFile(PathOf(file)));
        }

        if (commands.Count == 0) return commands;
        commands.Insert(0, new DiskCommand.MakeFolder(WalFiles.JobFiles));
        commands.Add(new DiskCommand.SyncDirectory(WalFiles.JobFiles));
        return commands;
    }

    private static FoundDirectory? FindSource(FileId file, IReadOnlyList<FoundDirectory> sources) =>
        sources.FirstOrDefault(source => source.IntactFiles.Contains(file));
}
