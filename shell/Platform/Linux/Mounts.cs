using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The options of the file system that holds a file (statvfs(3)).</summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class Mounts
{
    // The structure, in words of 64 bits.
    private const int Words = 14;
    private const int Flags = 9;
    private const ulong NoExec = 8;

    public static bool ForbidsPrograms(string file)
    {
        var system = stackalloc ulong[Words];
        return Describe(file, system) == 0 && (system[Flags] & NoExec) != 0;
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Describe(string path, ulong* system);
}
