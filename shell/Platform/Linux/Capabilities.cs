using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The parts of root's power with which a worker runs commands as another user.</summary>
/// <remarks>Each thread has its own capabilities. Threads and programs get those of the thread that starts
/// them.</remarks>
[SupportedOSPlatform("linux")]
internal static unsafe partial class Capabilities
{
    public const string Names = "CAP_CHOWN CAP_DAC_OVERRIDE CAP_KILL CAP_SETGID CAP_SETUID";

    private const uint Version3 = 0x20080522;
    private const int Ambient = 47;
    private const int IsSet = 1;
    private const uint Raise = 2;
    private const uint Lower = 3;

    // In the order of their names.
    private static readonly uint[] Numbers = [0, 1, 5, 6, 7];

    // Read before any thread has lowered one.
    private static readonly uint[] Given =
        Array.FindAll(Numbers, number => ProcessControl(Ambient, IsSet, number, 0, 0) == 1);

    /// <summary>Whether this process got them all, in a way that it can pass on.</summary>
    public static bool AreAmbient => Given.Length == Numbers.Length;

    /// <summary>Decides whether programs that this thread starts get them. The thread keeps them.</summary>
    public static void PassOn(bool arePassed)
    {
        foreach (var number in Given)
            if (ProcessControl(Ambient, arePassed ? Raise : Lower, number, 0, 0) != 0)
                throw NativeProcess.Failure("prctl", Marshal.GetLastPInvokeError());
    }

    /// <summary>This thread gives up every capability.</summary>
    public static void DropAll()
    {
        var header = stackalloc uint[] { Version3, 0 };
        var none = stackalloc uint[] { 0, 0, 0, 0, 0, 0 };
        if (Set(header, none) != 0) throw NativeProcess.Failure("capset", Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "capset", SetLastError = true)]
    private static partial int Set(uint* header, uint* sets);

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int ProcessControl(
        int option, nuint action, nuint capability, nuint fourth, nuint fifth);
}
