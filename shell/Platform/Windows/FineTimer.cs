using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Hyperscale.Det.Shell.Platform.Windows;

/// <summary>A timer of high resolution. An ordinary wait ends only with the system's tick of 16 ms.</summary>
[SupportedOSPlatform("windows")]
internal sealed partial class FineTimer : WaitHandle
{
    private const uint HighResolution = 0x2;
    private const uint ModifyAndWait = 0x0010_0002;

    private FineTimer(SafeWaitHandle handle) => SafeWaitHandle = handle;

    /// <summary>Null before Windows 10, version 1803.</summary>
    public static FineTimer? TryCreate()
    {
        var handle = CreateWaitableTimerExW(0, 0, HighResolution, ModifyAndWait);
        return handle == 0 ? null : new FineTimer(new SafeWaitHandle(handle, ownsHandle: true));
    }

    /// <summary>Waits for the signal, but no longer than this time.</summary>
    public void Wait(WaitHandle signal, int milliseconds)
    {
        // A negative time counts from now. If the call fails, the ordinary timeout ends the wait.
        _ = SetWaitableTimer(SafeWaitHandle, -milliseconds * TimeSpan.TicksPerMillisecond, 0, 0, 0, 0);
        WaitAny([signal, this], milliseconds);
    }

    [LibraryImport("kernel32")]
    private static partial nint CreateWaitableTimerExW(nint attributes, nint name, uint flags, uint access);

    [LibraryImport("kernel32")]
    private static partial int SetWaitableTimer(
        SafeWaitHandle timer, in long due, int period, nint routine, nint argument, int resumes);
}
