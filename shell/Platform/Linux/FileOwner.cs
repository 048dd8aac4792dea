using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Keeps the owner of a file that is replaced: root may write files for the user of a service.
/// </summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class FileOwner
{
    private const int WorkingDirectory = -100;
    private const uint UserAndGroup = 0x18;
    private const int NoFollow = 0x100;
    private const int StatBytes = 256;
    private const int UserAt = 20;
    private const int GroupAt = 24;
    private const int EmptyPath = 0x1000;
    private const uint Inode = 0x100;
    private const int InodeAt = 32;
    private const int DeviceAt = 136;

    public static void Copy(string like, string file)
    {
        var stat = stackalloc byte[StatBytes];
        if (Environment.IsPrivilegedProcess && Stat(WorkingDirectory, like, 0, UserAndGroup, stat) == 0)
            _ = ChangeOwner(file, *(uint*)(stat + UserAt), *(uint*)(stat + GroupAt));
    }

    public static bool IsOwn(string path)
    {
        var stat = stackalloc byte[StatBytes];
        return Stat(WorkingDirectory, path, NoFollow, UserAndGroup, stat) == 0
            && *(uint*)(stat + UserAt) == GetUser();
    }

    public static bool IsAt(int descriptor, string path)
    {
        var open = stackalloc byte[StatBytes];
        var named = stackalloc byte[StatBytes];
        return Stat(descriptor, "", EmptyPath, Inode, open) == 0
            && Stat(WorkingDirectory, path, 0, Inode, named) == 0
            && *(ulong*)(open + InodeAt) == *(ulong*)(named + InodeAt)
            && *(ulong*)(open + DeviceAt) == *(ulong*)(named + DeviceAt);
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(int directory, string path, int flags, uint mask, byte* buffer);

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);
}
