using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The few system calls that durability rests on, with their errors.</summary>
/// <remarks>On Linux, .NET's own flush returns normally after any error, and it never syncs a directory;
/// hence these. Only EINTR is retried. The flag values are Linux's, equal on x86-64 and arm64.</remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class NativeDisk : IFiles
{
    private const int Interrupted = 4;
    private const int WouldBlock = 11;
    private const int Exists = 17;
    private const int ReadWrite = 0x2;
    private const int Create = 0x40;
    private const int Truncate = 0x200;
    private const int CloseOnExec = 0x80000;
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int LockNone = 8;
    private const int NotPermitted = 1;
    private const int TooManyLinks = 31;
    private const int NotSupported = 95;

    public int OpenFile(string path) => Open(path, ReadWrite | CloseOnExec);

    public int CreateFile(string path) => Open(path, ReadWrite | Create | Truncate | CloseOnExec);

    public int OpenDirectory(string path) => Open(path, CloseOnExec);

    public unsafe void Write(int descriptor, string path, long offset, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            nint written;
            fixed (byte* start = bytes)
            {
                do written = PositionalWrite(descriptor, start, (nuint)bytes.Length, offset);
                while (written < 0 && Marshal.GetLastPInvokeError() == Interrupted);
            }

            if (written < 0) throw Failure(path, "write");
            if (written == 0) throw new DiskFailureException(path, "write", "the system wrote nothing");
            bytes = bytes[(int)written..];
            offset += written;
        }
    }

    public void SyncData(int descriptor, string path)
    {
        while (FileDataSync(descriptor) != 0) ThrowUnlessInterrupted(path, "fdatasync");
    }

    public void Sync(int descriptor, string path)
    {
        while (FileSync(descriptor) != 0) ThrowUnlessInterrupted(path, "fsync");
    }

    public void SyncNames(string directory)
    {
        var descriptor = OpenDirectory(directory);
        try
        {
            Sync(descriptor, directory);
        }
        finally
        {
            Close(descriptor, directory);
        }
    }

    public void MakeDirectory(string path)
    {
        if (MakeNewDirectory(path, Convert.ToInt32("700", 8)) == 0) return;
        if (Marshal.GetLastPInvokeError() != Exists) throw Failure(path, "mkdir");
    }

    public void MakePrivateDirectory(string path)
    {
        if (MakeNewDirectory(path, Convert.ToInt32("700", 8)) != 0) throw Failure(path, "mkdir");
    }

    public void LetOthersPass(string path)
    {
        if (ChangeMode(path, Convert.ToInt32("711", 8)) != 0) throw Failure(path, "chmod");
    }

    public void MakeReadOnly(string path)
    {
        if (ChangeMode(path, Convert.ToInt32("500", 8)) != 0) throw Failure(path, "chmod");
    }

    public void Rename(string from, string to)
    {
        if (RenameFile(from, to) != 0) throw Failure($"{from} to {to}", "rename");
    }

    public bool TryLink(string from, string to)
    {
        if (LinkFile(from, to) == 0) return true;
        return Marshal.GetLastPInvokeError() is NotPermitted or TooManyLinks or NotSupported
            ? false
            : throw Failure($"{from} to {to}", "link");
    }

    public void Delete(string path)
    {
        if (Unlink(path) != 0) throw Failure(path, "unlink");
    }

    public int? TryLock(string path)
    {
        var descriptor = Open(path, ReadWrite | Create | CloseOnExec);
        while (FileLock(descriptor, LockExclusive | LockNonBlocking) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error == Interrupted) continue;
            Close(descriptor, path);
            return error == WouldBlock ? null : throw new DiskFailureException(path, "flock", error);
        }

        return descriptor;
    }

    public void Unlock(int descriptor, string path)
    {
        // A child that is just being started has a copy of the descriptor, which would keep the lock.
        _ = FileLock(descriptor, LockNone);
        Close(descriptor, path);
    }

    public void Close(int descriptor, string path)
    {
        if (CloseDescriptor(descriptor) == 0) return;
        ThrowUnlessInterrupted(path, "close");
    }

    public void KeepOwner(string draft, string path) =>
        CopyOwner(File.Exists(path) ? path : Path.GetDirectoryName(Path.GetFullPath(path))!, draft);

    public bool IsOwn(string path) => FileOwner.IsOwn(path);

    public bool IsAt(int descriptor, string path) => FileOwner.IsAt(descriptor, path);

    public void CopyOwner(string like, string file) => FileOwner.Copy(like, file);

    public void GiveTo(ProcessUser user, string path) => NativeUsers.Own(user, path);

    private static int Open(string path, int flags)
    {
        int descriptor;
        // Only the owner may read a new file, because jobs can contain passwords.
        do descriptor = OpenDescriptor(path, flags, Convert.ToInt32("600", 8));
        while (descriptor < 0 && Marshal.GetLastPInvokeError() == Interrupted);
        return descriptor >= 0 ? descriptor : throw Failure(path, "open");
    }

    private static void ThrowUnlessInterrupted(string path, string operation)
    {
        if (Marshal.GetLastPInvokeError() != Interrupted) throw Failure(path, operation);
    }

    private static DiskFailureException Failure(string path, string operation) =>
        new(path, operation, Marshal.GetLastPInvokeError());

    [LibraryImport(
        "libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenDescriptor(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "pwrite", SetLastError = true)]
    private static unsafe partial nint PositionalWrite(int descriptor, byte* bytes, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FileDataSync(int descriptor);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FileSync(int descriptor);

    [LibraryImport(
        "libc", EntryPoint = "mkdir", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int MakeNewDirectory(string path, int mode);

    [LibraryImport(
        "libc", EntryPoint = "chmod", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeMode(string path, int mode);

    [LibraryImport(
        "libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameFile(string from, string to);

    [LibraryImport(
        "libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int LinkFile(string from, string to);

    [LibraryImport(
        "libc", EntryPoint = "unlink", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unlink(string path);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int FileLock(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int CloseDescriptor(int descriptor);
}
