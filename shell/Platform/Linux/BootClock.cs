using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>The system's time, with timestamps that go on while the machine sleeps (CLOCK_BOOTTIME).
/// </summary>
/// <remarks>All processes of a machine read the same ones. Its timers stand still meanwhile.</remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class BootClock : TimeProvider
{
    private const int BootTime = 7;
    private const long Second = 1_000_000_000;

    public override long TimestampFrequency => Second;

    public override unsafe long GetTimestamp()
    {
        var time = stackalloc long[2];
        Invariant.Holds(GetTime(BootTime, time) == 0);
        return (time[0] * Second) + time[1];
    }

    // It is read for every turn of a load's loop, and never waits.
    [SuppressGCTransition]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static unsafe partial int GetTime(int clock, long* time);
}
