using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Files by .NET's own calls.</summary>
/// <remarks>They cannot force the names in a directory to disk, and they know no links and owners. On
/// Windows, a new file gets the rights of its folder.</remarks>
internal sealed class PortableFiles : IFiles
{
    private const int NoDescriptor = -1;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private const int HeldPauseMilliseconds = 20;
    private const int HeldTriesMax = 50;

    // What .NET says of a file that another process has for itself.
    private static readonly int InUse =
        OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : OperatingSystem.IsLinux() ? 11 : 35;

    private readonly Descriptors<FileStream> _open = new();

    public int OpenFile(string path) => Do(path, "open", () => Open(path, FileMode.Open, Shared));

    public int CreateFile(string path) => Do(path, "open", () => Open(path, FileMode.Create, Shared));

    public int OpenDirectory(string path) => Directory.Exists(path)
        ? NoDescriptor
        : throw new DiskFailureException(path, "open", "there is no such directory");

    public void Write(int descriptor, string path, long offset, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(_open[descriptor].SafeFileHandle, bytes, offset);
        }
        catch (Exception e) when (IsRefusal(e))
        {
            throw new DiskFailureException(path, "write", e);
        }
    }

    public void SyncData(int descriptor, string path) =>
        Do(path, "sync", () => RandomAccess.FlushToDisk(_open[descriptor].SafeFileHandle));

    public void Sync(int descriptor, string path)
    {
        if (descriptor != NoDescriptor) SyncData(descriptor, path);
    }

    public void SyncNames(string directory) => OpenDirectory(directory);

    public void MakeDirectory(string path) => Do(path, "mkdir", () => OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, Private | UnixFileMode.UserExecute));

    public void MakePrivateDirectory(string path)
    {
        if (Path.Exists(path)) throw new DiskFailureException(path, "mkdir", "it exists");
        MakeDirectory(path);
    }

    public void LetOthersPass(string path) => throw PortableProcess.NoUsers();

    public void GiveTo(ProcessUser user, string path) => throw PortableProcess.NoUsers();

    // Windows would neither replace nor delete a file that is marked as read-only.
    public void MakeReadOnly(string path) => Do(path, "chmod", () =>
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    });

    public void Rename(string from, string to) => Do($"{from} to {to}", "rename", () => Patiently(() =>
    {
        if (Directory.Exists(from)) Directory.Move(from, to);
        else File.Move(from, to, overwrite: true);
    }));

    public bool TryLink(string from, string to) => false;

    public void Delete(string path)
    {
        if (!File.Exists(path)) throw new DiskFailureException(path, "delete", "there is no such file");
        Do(path, "delete", () => Patiently(() => File.Delete(path)));
    }

    public int? TryLock(string path) => Do<int?>(path, "lock", () =>
    {
        try
        {
            return Open(path, FileMode.OpenOrCreate, FileShare.None);
        }
        catch (IOException e) when (e.HResult == InUse)
        {
            return null;
        }
    });

    // .NET gives the lock back before it closes the file.
    public void Unlock(int descriptor, string path) => Close(descriptor, path);

    public void Close(int descriptor, string path) =>
        Do(path, "close", () => _open.Remove(descriptor)?.Dispose());

    public void KeepOwner(string draft, string path)
    {
    }

    // Windows and macOS give each user a temporary folder of their own.
    public bool IsOwn(string path) => true;

    // .NET cannot tell a file from one that has replaced it.
    public bool IsAt(int descriptor, string path) => File.Exists(path);

    public void CopyOwner(string like, string file)
    {
    }

    private int Open(string path, FileMode mode, FileShare share)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = share,
            BufferSize = 0,
        };
        // Only the owner may read a new file, because jobs can contain passwords.
        if (mode != FileMode.Open && !OperatingSystem.IsWindows()) options.UnixCreateMode = Private;
        return _open.Add(new FileStream(path, options));
    }

    // A virus scanner on Windows holds a new file for a moment.
    private static void Patiently(Action change)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                change();
                return;
            }
            catch (Exception e) when (OperatingSystem.IsWindows() && tries < HeldTriesMax
                && (e.HResult == InUse || e is UnauthorizedAccessException))
            {
                Thread.Sleep(HeldPauseMilliseconds);
            }
        }
    }

    private static void Do(string path, string operation, Action call) => Do(path, operation, () =>
    {
        call();
        return true;
    });

    private static T Do<T>(string path, string operation, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception e) when (IsRefusal(e))
        {
            throw new DiskFailureException(path, operation, e);
        }
    }

    private static bool IsRefusal(Exception e) => e is IOException or UnauthorizedAccessException;
}
