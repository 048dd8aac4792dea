using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Disk;

/// <summary>Carries out disk commands; the first that fails throws, and nothing may follow it.</summary>
public interface IDisk
{
    /// <summary>Null once the command is carried out. Where the disk has no room for a new file, what is
    /// missing: nothing was done, and the same command may be tried again.</summary>
    DiskShortage? Execute(DiskCommand command);

    /// <summary>Throws if the next start would not find what is written now. The system lets a process write
    /// to deleted files without an error.</summary>
    void CheckPresence();
}

/// <summary>A directory on the real disk, locked for this process alone.</summary>
public sealed class DataDirectory : IDisk, IDisposable
{
    /// <summary>The folder with the node's crash reports.</summary>
    internal const string Crashes = "crashes";

    // Linux caches a file in units as large as its first writes, and each later sync goes over a whole unit.
    private const int ZeroBytes = 64 * 1024;
    private const int WriteBytesMax = 16 * 1024 * 1024;

    private static readonly byte[] Zeros = new byte[ZeroBytes];

    private readonly string _path;
    private readonly int _lock;
    private readonly int _directory;
    private readonly Dictionary<string, int> _open = [];

    // The files that the next start needs.
    private readonly HashSet<string> _state = [];
    private bool _isDisposed;

    private DataDirectory(string path, int lockDescriptor, int directory)
    {
        _path = path;
        _lock = lockDescriptor;
        _directory = directory;
    }

    /// <summary>Opens and locks a directory; makes it where it does not exist.</summary>
    /// <exception cref="DataDirectoryException">Another process has it, or it cannot be made or written.
    /// </exception>
    public static DataDirectory Open(string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var lockPath = Path.Combine(path, WalFiles.Lock);
        try
        {
            MakeDurably(path, isPrivate: true);
            if (Os.Files.TryLock(lockPath) is { } held)
                return new DataDirectory(path, held, Os.Files.OpenDirectory(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException(
                $"the data directory {path} cannot be used: {e.Message}; choose a directory that this user "
                + "may write to");
        }

        throw new DataDirectoryException(
            $"the data directory {path} is in use by another process, which has locked {lockPath}; stop "
            + "that process, or use another directory for each node");
    }

    /// <summary>Whether a process has the directory open.</summary>
    public static bool IsInUse(string path)
    {
        try
        {
            Open(path).Dispose();
            return false;
        }
        // Also if this user may only read it.
        catch (DataDirectoryException)
        {
            return true;
        }
    }

    /// <summary>What this user may still write to the disk.</summary>
    public long FreeBytes
    {
        get
        {
            var drive = new DriveInfo(_path);
            // Some file systems do not tell; then a write finds out.
            return drive.TotalSize > 0 ? drive.AvailableFreeSpace : long.MaxValue;
        }
    }

    /// <summary>The files and directories there are, with the bytes of those that opening a log
    /// reads.</summary>
    public IReadOnlyList<DiskFile> Read()
    {
        var files = new List<DiskFile>();
        foreach (var entry in new DirectoryInfo(_path).EnumerateFileSystemInfos())
        {
            var file = entry as FileInfo;
            var bytes = file is not null && WalFiles.IsRead(file.Name) ? ReadFile(file.FullName) : [];
            files.Add(new DiskFile(entry.Name, file?.Length ?? 0, bytes));
            Remember(entry.Name);
            if (entry is not DirectoryInfo folder || !WalFiles.IsListed(folder.Name)) continue;
            foreach (var inner in folder.EnumerateFileSystemInfos())
                files.Add(new DiskFile($"{folder.Name}/{inner.Name}", 0, default));
        }

        return files;
    }

    /// <summary>The files of a directory that another process may be writing; null if one disappeared
    /// meanwhile.</summary>
    /// <exception cref="DiskFailureException">A file cannot be read.</exception>
    /// <param name="isWanted">Chooses files by name; null for all that a start reads.</param>
    public static IReadOnlyList<DiskFile>? ReadUnlocked(string path, Func<string, bool>? isWanted = null)
    {
        var files = new List<DiskFile>();
        foreach (var name in DiskCopy.Order(Directory.EnumerateFiles(path).Select(Path.GetFileName)!))
        {
            if (isWanted?.Invoke(name) == false) continue;
            var file = Path.Combine(path, name);
            if (!File.Exists(file)) return null;
            try
            {
                var bytes = ReadFile(file);
                files.Add(new DiskFile(name, bytes.Length, bytes));
            }
            catch (DiskFailureException) when (!File.Exists(file))
            {
                return null;
            }
        }

        return files;
    }

    /// <summary>Carries out the plan of a start or an operator, who wait for no room.</summary>
    /// <exception cref="DataDirectoryException">The disk is full.</exception>
    public void ExecuteAll(IReadOnlyList<DiskCommand> plan)
    {
        foreach (var command in plan)
        {
            if (Execute(command) is not { } shortage) continue;
            throw new DataDirectoryException($"{shortage}. Free some space and try again");
        }
    }

    public DiskShortage? Execute(DiskCommand command)
    {
        switch (command)
        {
            case DiskCommand.CreateFile create:
                return Create(create);
            case DiskCommand.GrowFile grow:
                return Grow(grow);
            case DiskCommand.Write write:
                Write(write);
                break;
            case DiskCommand.SyncFile sync:
                Os.Files.SyncData(Descriptor(sync.Name), PathOf(sync.Name));
                break;
            case DiskCommand.SyncDirectory { Folder: "" }:
                Os.Files.Sync(_directory, _path);
                break;
            case DiskCommand.SyncDirectory sync:
                Os.Files.SyncNames(PathOf(sync.Folder));
                break;
            case DiskCommand.CopyFile copy:
                Copy(copy);
                break;
            case DiskCommand.MakeFolder folder:
                Os.Files.MakeDirectory(PathOf(folder.Name));
                break;
            case DiskCommand.DeleteFolder folder:
                CloseFiles();
                Directory.Delete(PathOf(folder.Name), recursive: true);
                break;
            case DiskCommand.Rename rename:
                Rename(rename.From, rename.To);
                break;
            case DiskCommand.Delete delete:
                CloseFile(delete.Name);
                Os.Files.Delete(PathOf(delete.Name));
                _state.Remove(delete.Name);
                break;
            case DiskCommand.SetAside aside:
                SetAside(aside);
                break;
            case DiskCommand.AnnounceDurable or DiskCommand.AnnounceSnapshot:
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {command}");
        }

        return null;
    }

    public void CheckPresence()
    {
        var lost = _state.FirstOrDefault(name => !File.Exists(PathOf(name)))
            ?? _open.FirstOrDefault(open => !Os.Files.IsAt(open.Value, PathOf(open.Key))).Key;
        if (lost is null) return;
        throw new DiskFailureException(
            PathOf(lost), "use",
            "it was deleted, moved or replaced while the node ran. If the node does not start again, run "
            + "'hyperscale recover'");
    }

    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        CloseFiles();
        Os.Files.Close(_directory, _path);
        Os.Files.Unlock(_lock, PathOf(WalFiles.Lock));
    }

    /// <summary>Makes the directory and those above it, each with its name on disk.</summary>
    /// <param name="isPrivate">False for those above it: nodes of other users may have to pass them.</param>
    private static void MakeDurably(string path, bool isPrivate)
    {
        if (Directory.Exists(path)) return;
        var parent = Path.GetDirectoryName(path);
        if (parent is not null) MakeDurably(parent, isPrivate: false);
        if (isPrivate) Os.Files.MakeDirectory(path);
        else Directory.CreateDirectory(path);
        if (parent is not null) Os.Files.SyncNames(parent);
    }

    /// <summary>What the system cannot read is a failure of the disk, not damage that it would report.
    /// </summary>
    private static byte[] ReadFile(string path)
    {
        try
        {
            // Windows opens a file that its node writes only if the reader allows that.
            using var file = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            return bytes;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DiskFailureException(path, "read", e.Message);
        }
    }

    private void Remember(string name)
    {
        if (WalFiles.IsState(name)) _state.Add(name);
    }

    private void Rename(string from, string to)
    {
        CloseFile(from);
        CloseFile(to);
        Os.Files.Rename(PathOf(from), PathOf(to));
        _state.Remove(from);
        Remember(to);
    }

    private void SetAside(DiskCommand.SetAside aside)
    {
        CloseFile(aside.Name);
        var into = PathOf(aside.Into);
        Os.Files.MakeDirectory(into);
        Os.Files.Rename(PathOf(aside.Name), Path.Combine(into, aside.Name));
        Os.Files.SyncNames(into);
        _state.Remove(aside.Name);
    }

    private void Copy(DiskCommand.CopyFile copy)
    {
        var bytes = ReadFile(Path.Combine(copy.Place, copy.Source));
        _open.Add(copy.Name, Os.Files.CreateFile(PathOf(copy.Name)));
        Write(new DiskCommand.Write(copy.Name, 0, bytes));
        // Scripts can be executed.
        Os.Files.MakeReadOnly(PathOf(copy.Name));
    }

    private DiskShortage? Create(DiskCommand.CreateFile create)
    {
        CloseFile(create.Name);
        // Asked first, so as not to take the last room from others on the disk again and again.
        if (FreeBytes < create.Length) return ShortageOf(create.Length);
        var path = PathOf(create.Name);
        try
        {
            _open.Add(create.Name, Os.Files.CreateFile(path));
            WriteZeros(create.Name, 0, create.Length);
            return null;
        }
        catch (DiskFailureException e) when (DiskFailureException.IsFull(e.ErrorNumber))
        {
            CloseFile(create.Name);
            if (File.Exists(path)) Os.Files.Delete(path);
            return ShortageOf(create.Length);
        }
    }

    private DiskShortage? Grow(DiskCommand.GrowFile grow)
    {
        if (FreeBytes < grow.Length) return ShortageOf(grow.Length);
        try
        {
            WriteZeros(grow.Name, grow.Offset, grow.Length);
            return null;
        }
        catch (DiskFailureException e) when (DiskFailureException.IsFull(e.ErrorNumber))
        {
            return ShortageOf(grow.Length);
        }
    }

    private DiskShortage ShortageOf(long bytes) => new(_path, FreeBytes, bytes);

    private void WriteZeros(string name, long offset, long length)
    {
        for (var done = 0L; done < length; done += ZeroBytes)
        {
            var count = (int)Math.Min(ZeroBytes, length - done);
            Os.Files.Write(Descriptor(name), PathOf(name), offset + done, Zeros.AsSpan(0, count));
        }
    }

    private void Write(DiskCommand.Write write)
    {
        var descriptor = Descriptor(write.Name);
        var path = PathOf(write.Name);
        for (var done = 0; done < write.Bytes.Length; done += WriteBytesMax)
        {
            var count = Math.Min(WriteBytesMax, write.Bytes.Length - done);
            Os.Files.Write(descriptor, path, write.Offset + done, write.Bytes.Span.Slice(done, count));
        }
    }

    private int Descriptor(string name)
    {
        if (_open.TryGetValue(name, out var descriptor)) return descriptor;
        descriptor = Os.Files.OpenFile(PathOf(name));
        _open.Add(name, descriptor);
        return descriptor;
    }

    /// <summary>A repair writes thousands of files, and needs none of them after its sync.</summary>
    internal void CloseFiles()
    {
        foreach (var name in _open.Keys.ToArray()) CloseFile(name);
    }

    private void CloseFile(string name)
    {
        if (_open.Remove(name, out var descriptor)) Os.Files.Close(descriptor, PathOf(name));
    }

    private string PathOf(string name) => Path.Combine(_path, name);
}
