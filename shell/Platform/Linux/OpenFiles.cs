using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>How many files and sockets this process may have open (RLIMIT_NOFILE).</summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class OpenFiles
{
    // For what the runtime opens while the load runs, as files of a library that is used late.
    private const int Reserve = 32;

    private const int Files = 7;

    /// <summary>The limit, raised as far as this process may raise it.</summary>
    public static long Limit { get; } = Raise();

    /// <summary>Descriptors from this one on are not for connections. The system gives out the lowest that is
    /// free.</summary>
    public static long ConnectionsEnd => Limit - Reserve;

    public static long Raise()
    {
        var limits = stackalloc ulong[2];
        if (GetLimit(Files, limits) != 0)
            throw NativeProcess.Failure("getrlimit", Marshal.GetLastPInvokeError());
        if (limits[0] < limits[1])
        {
            limits[0] = limits[1];
            // The kernel's own limit can be lower than the one it names; what was allowed stays allowed then.
            if (SetLimit(Files, limits) != 0) _ = GetLimit(Files, limits);
        }

        return (long)Math.Min(limits[0], long.MaxValue);
    }

    [LibraryImport("libc", EntryPoint = "getrlimit", SetLastError = true)]
    private static partial int GetLimit(int resource, ulong* limits);

    [LibraryImport("libc", EntryPoint = "setrlimit", SetLastError = true)]
    private static partial int SetLimit(int resource, ulong* limits);
}
