using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>How this process takes signals when it starts: a supervisor's ignored and blocked signals stay so
/// in what it starts.</summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class InheritedSignals
{
    private const int ChildEnded = 17;
    private const int Unblock = 1;
    private const nint Default = 0;
    private const nint Ignored = 1;

    // The C library's own types are at most 152 bytes long.
    private const int OpaqueBytes = 1024;

    /// <summary>Lets this process wait for its children and be asked to end; to be called before anything
    /// else.</summary>
    /// <remarks>While SIGCHLD is ignored, the kernel reaps children itself and nobody learns how they ended.
    /// SIGINT stays ignored: shells start background commands so.</remarks>
    public static void Reset()
    {
        // What the signal does comes first in the structure.
        var action = stackalloc byte[OpaqueBytes];
        Check("sigaction", ReadAction(ChildEnded, null, action));
        if (*(nint*)action == Ignored) _ = SetAction(ChildEnded, Default);

        var all = stackalloc byte[OpaqueBytes];
        Check("sigfillset", FillSignals(all));
        // Threads that started earlier keep the mask; this one lives as long as the process.
        Check("sigprocmask", SetMask(Unblock, all, null));
    }

    private static void Check(string call, int result)
    {
        if (result != 0) throw NativeProcess.Failure(call, Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "sigaction", SetLastError = true)]
    private static partial int ReadAction(int signal, byte* action, byte* current);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int signal, nint action);

    [LibraryImport("libc", EntryPoint = "sigfillset", SetLastError = true)]
    private static partial int FillSignals(byte* signals);

    [LibraryImport("libc", EntryPoint = "sigprocmask", SetLastError = true)]
    private static partial int SetMask(int how, byte* signals, byte* previous);
}
