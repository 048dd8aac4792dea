using System.Diagnostics;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>The system's monotonic clock.</summary>
internal static class MonotonicClock
{
    // The stopwatch reads it in nanoseconds on Linux.
    public static long Nanoseconds => Os.IsNative ? Stopwatch.GetTimestamp() : Os.Clock.GetTimestamp();
}
