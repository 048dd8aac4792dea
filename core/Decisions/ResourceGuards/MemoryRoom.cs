using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The memory of a worker's container, unit or machine, and how much of it must stay free.</summary>
/// <param name="UsedBytes">Without the page cache.</param>
public readonly record struct MemoryRoom(long UsedBytes, long TotalBytes)
{
    private const long ReserveBytesMin = 128L << 20;
    private const long ReserveBytesMax = 1L << 30;

    /// <summary>The fastest leak that we expect. One core takes about a tenth of this.</summary>
    private const long LeakBytesPerMillisecond = 16L << 20;

    private const long PauseMillisecondsMin = 5;
    private const long PauseMillisecondsMax = 1000;

    public long FreeBytes => Math.Max(0, TotalBytes - UsedBytes);

    /// <summary>A leak goes on while the worker finds and kills it. The reserve gives that time.</summary>
    public long ReserveBytes =>
        Math.Min(TotalBytes / 4, Math.Clamp(TotalBytes / 8, ReserveBytesMin, ReserveBytesMax));

    /// <summary>What is free beyond the reserve. It is negative when memory is short.</summary>
    public long SpareBytes => FreeBytes - ReserveBytes;

    /// <summary>The time until the next look. The fastest leak cannot use up the memory sooner.</summary>
    public Duration Pause => Duration.FromMilliseconds(Math.Clamp(
        Math.Max(SpareBytes, FreeBytes / 4) / LeakBytesPerMillisecond,
        PauseMillisecondsMin, PauseMillisecondsMax));

    /// <summary>The kernel's limit for all workloads together. It lies inside the reserve, so that
    /// <see cref="MemoryWatch"/> acts first: the kernel would kill the largest process, leak or
    /// not.</summary>
    /// <param name="ownBytes">What the worker's own process uses.</param>
    public long WorkloadsBytesMax(long ownBytes) =>
        Math.Max(ReserveBytes, TotalBytes - ownBytes - (ReserveBytes / 2));
}
