using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Io.Ports;

/// <summary>Converts between the times of the machines and those of .NET.</summary>
internal static class Durations
{
    public static Duration ToDuration(this TimeSpan time) => new(time.Ticks * TimeSpan.NanosecondsPerTick);

    public static TimeSpan ToTimeSpan(this Duration duration) =>
        TimeSpan.FromMicroseconds(duration.Nanoseconds / 1000);
}
