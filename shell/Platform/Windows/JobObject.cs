using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Windows;

/// <summary>A group of processes that Windows kills when its last handle is closed.</summary>
[SupportedOSPlatform("windows")]
internal static partial class JobObject
{
    private const nint OwnProcess = -1;
    private const int ExtendedLimits = 9;
    private const uint KillOnClose = 0x2000;

    /// <summary>Makes all later descendants end with this process; false if Windows refuses.</summary>
    public static bool TryEnter()
    {
        // Only the end of this process closes the handle.
        var job = CreateJobObjectW(0, 0);
        var limits = new Limits { Flags = KillOnClose };
        return job != 0
            && SetInformationJobObject(job, ExtendedLimits, limits, Limits.Bytes) != 0
            && AssignProcessToJobObject(job, OwnProcess) != 0;
    }

    [LibraryImport("kernel32")]
    private static partial nint CreateJobObjectW(nint attributes, nint name);

    [LibraryImport("kernel32")]
    private static partial int SetInformationJobObject(nint job, int kind, in Limits limits, int bytes);

    [LibraryImport("kernel32")]
    private static partial int AssignProcessToJobObject(nint job, nint process);

    /// <summary><c>JOBOBJECT_EXTENDED_LIMIT_INFORMATION</c> of a 64-bit process.</summary>
    [StructLayout(LayoutKind.Explicit, Size = Bytes)]
    private struct Limits
    {
        public const int Bytes = 144;

        [FieldOffset(16)]
        public uint Flags;
    }
}
