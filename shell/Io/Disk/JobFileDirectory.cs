using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Where a node keeps files of jobs, each under its SHA-256, and the directories of the workloads
/// that use them.</summary>
/// <remarks>Others cannot read it, because files may hold passwords and keys.</remarks>
/// <param name="isTemporary">Whether it ends with the node.</param>
public sealed class JobFileDirectory(string path, bool isTemporary)
{
    private const string TemporaryPrefix = "hyperscale-files-";
    private const string Partial = ".part";

    private readonly object _making = new();
    private HeldFolder? _held;

    /// <summary>For a node without a data directory. Nothing is made before the first file comes.</summary>
    public static JobFileDirectory Temporary(string parent) =>
        new(TemporaryFolder.NewPath(parent, TemporaryPrefix), isTemporary: true);

    /// <summary>For a node with a data directory.</summary>
    public static JobFileDirectory In(string dataDirectory) =>
        new(Path.Combine(dataDirectory, WalFiles.JobFiles), isTemporary: false);

    /// <summary>On the disk of a data directory; null if it does not tell.</summary>
    public long? FreeBytes =>
        !isTemporary && new DriveInfo(Path.GetDirectoryName(path)!) is { IsReady: true, TotalSize: > 0 } drive
            ? drive.AvailableFreeSpace
            : null;

    public string PathOf(FileId file) => Path.Combine(path, file.Name);

    public string PartialPathOf(FileId file) => PathOf(file) + Partial;

    /// <summary>The files that are there. Deletes what an earlier process left incomplete.</summary>
    public IReadOnlyList<FileId> Open()
    {
        if (!Directory.Exists(path)) return [];
        var found = new List<FileId>();
        foreach (var file in new DirectoryInfo(path).EnumerateFiles())
        {
            if (IdOf(file) is { } id) found.Add(id);
            else if (file.Name.EndsWith(Partial, StringComparison.Ordinal)) file.Delete();
        }

        return found;
    }

    /// <summary>The files whose content fits their name. Changes nothing, so another process may use the
    /// directory.</summary>
    public IEnumerable<FileId> ListIntact() => Directory.Exists(path)
        ? new DirectoryInfo(path).GetFiles().Select(IdOf).OfType<FileId>().Where(IsIntact)
        : [];

    /// <summary>False also if the file is gone, or if the disk cannot read it.</summary>
    public bool IsIntact(FileId file)
    {
        try
        {
            return file.Matches(File.ReadAllBytes(PathOf(file)));
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Makes the directory unless it is there.</summary>
    public void Make()
    {
        lock (_making)
        {
            if (Directory.Exists(path)) return;
            var parent = Path.GetDirectoryName(path)!;
            if (!isTemporary)
            {
                Os.Files.MakePrivateDirectory(path);
                Os.Files.SyncNames(parent);
                return;
            }

            // A cleaner may have deleted it, and its parent too.
            _held?.Delete();
            Directory.CreateDirectory(parent);
            Os.Files.MakePrivateDirectory(path);
            _held = new HeldFolder(path, TemporaryPrefix);
        }
    }

    /// <summary>A new directory with these files, under the names that the job gives them.</summary>
    /// <param name="areCopies">Whether the workload may change them: a user's command can, if it runs as
    /// root.</param>
    /// <param name="owner">Whom the new directory belongs to; null for the user of this process.</param>
    public string MakeWorkDirectory(
        IReadOnlyList<JobFileRef> files, bool areCopies, ProcessUser? owner = null)
    {
        Make();
        var work = TemporaryFolder.NewPath(path, "work-");
        Os.Files.MakePrivateDirectory(work);
        foreach (var file in files)
        {
            var place = Path.Combine(work, file.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            if (areCopies || !Os.Files.TryLink(PathOf(file.Id), place)) File.Copy(PathOf(file.Id), place);
        }

        if (owner is not null) Give(work, owner);
        return work;
    }

    /// <summary>Deletes what is in a directory. The user of a workload does that itself: in a directory that
    /// it can change, root could be led to other files.</summary>
    public static void Empty(string directory)
    {
        foreach (var entry in new DirectoryInfo(directory).EnumerateFileSystemInfos())
        {
            try
            {
                if (entry is DirectoryInfo { LinkTarget: null } inner) inner.Delete(recursive: true);
                else entry.Delete();
            }
            // The workload locked it; it goes with the node.
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
            }
        }
    }

    /// <summary>Deletes a directory that its workload has emptied. What is left goes with the node.</summary>
    public static void DeleteEmptied(string directory)
    {
        try
        {
            Directory.Delete(directory);
        }
        catch (IOException)
        {
        }
    }

    /// <summary>Deletes the files of killed workers, because they can hold keys and passwords.</summary>
    public void DeleteLeft()
    {
        if (isTemporary) HeldFolder.DeleteLeft(path, TemporaryPrefix);
    }

    /// <summary>The node has ended.</summary>
    public void Close() => _held?.Delete();

    private static FileId? IdOf(FileInfo file) =>
        FileId.IsSha256(file.Name) && file.Exists && file.Length <= FileLimits.BytesMax
            ? new FileId(file.Name, file.Length)
            : FileId.OfArchive(file.Name);

    // The owner has to pass the directory of this node, which it still cannot list.
    private void Give(string work, ProcessUser owner)
    {
        Os.Files.LetOthersPass(path);
        foreach (var part in Directory.GetFileSystemEntries(work, "*", SearchOption.AllDirectories))
            Os.Files.GiveTo(owner, part);
        Os.Files.GiveTo(owner, work);
    }
}
