using Hyperscale.Det.Foundations.Durability;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Closes a data directory to other users, because jobs can contain passwords.</summary>
/// <remarks>New files are private from the start. But copied ones can be readable for all, and
/// Kubernetes opens a volume to the pod's group at every mount.</remarks>
internal static class PrivateData
{
    private const UnixFileMode Owner =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Changes only what a node has made. A directory that also holds other things keeps its
    /// mode.</summary>
    /// <returns>A note for the operator if other users can still read a file; else null.</returns>
    public static string? Close(string path)
    {
        var directory = new DirectoryInfo(path);
        var entries = directory.EnumerateFileSystemInfos().ToLookup(IsOfNode);
        string? fault = null;
        foreach (var entry in entries[true].Where(entry => entry.LinkTarget is null))
        {
            var left = Close(entry, isDeep: true);
            fault ??= left;
        }

        // The root of a volume often belongs to another user. Its private files are enough then.
        if (entries[false].All(entry => entry.Name == "lost+found")) Close(directory, isDeep: false);
        return fault is null
            ? null
            : $"other users may be able to read the jobs in {path}: {fault} Give the directory and its "
                + "files to the user of this node, and run 'chmod -R go-rwx' on it";
    }

    private static bool IsOfNode(FileSystemInfo entry) =>
        WalFiles.IsOwn(entry.Name)
        || entry.Name is WalFiles.Lock or WalFiles.JobFiles or DataDirectory.Crashes;

    /// <summary>Null, or why it failed.</summary>
    private static string? Close(FileSystemInfo entry, bool isDeep)
    {
        try
        {
            if (!OperatingSystem.IsWindows() && (entry.UnixFileMode & ~Owner) != 0)
                entry.UnixFileMode &= Owner;
            if (!isDeep || entry is not DirectoryInfo inner) return null;
            return inner.EnumerateFiles().Where(file => file.LinkTarget is null)
                .Select(file => Close(file, isDeep: false)).ToList().Find(fault => fault is not null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
