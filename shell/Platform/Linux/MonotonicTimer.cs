using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The timer of Linux that epoll can watch (timerfd).</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe partial class MonotonicTimer : IEventTimer
{
    private const int Monotonic = 1;
    private const int Absolute = 1;
    private const int CloseOnExec = 0x80000;
    private const int NoWaiting = 0x800;
    private const long Second = 1_000_000_000;

    public MonotonicTimer()
    {
        Descriptor = CreateTimer(Monotonic, CloseOnExec | NoWaiting);
        if (Descriptor < 0) throw NativeProcess.Failure("timerfd_create", Marshal.GetLastPInvokeError());
    }

    public int Descriptor { get; }

    public void Set(long at, long interval = 0)
    {
        var setting = stackalloc long[] { 0, interval, at / Second, at % Second };
        if (SetTimer(Descriptor, Absolute, setting, null) != 0)
            throw NativeProcess.Failure("timerfd_settime", Marshal.GetLastPInvokeError());
    }

    public long ReadRings()
    {
        long rings;
        return Read(Descriptor, &rings, sizeof(long)) == sizeof(long) ? rings : 0;
    }

    public void Dispose() => NativeProcess.Close(Descriptor);

    [LibraryImport("libc", EntryPoint = "timerfd_create", SetLastError = true)]
    private static partial int CreateTimer(int clock, int flags);

    [LibraryImport("libc", EntryPoint = "timerfd_settime", SetLastError = true)]
    private static partial int SetTimer(int timer, int flags, long* setting, long* before);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(int descriptor, long* value, nint length);
}
