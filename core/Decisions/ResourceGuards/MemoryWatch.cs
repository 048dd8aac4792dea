using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Chooses the workload to evict when a worker's memory runs out.</summary>
/// <remarks>A leak uses up the reserve in a fraction of a second. So the host asks this class directly, and
/// kills at once. The node learns of it from <see cref="TreeEnd.Eviction"/>.
/// It first chooses a workload that is above its own limit, and else the largest. The choice is a guess: a
/// large workload that still grows can be evicted before a smaller leak.</remarks>
public sealed class MemoryWatch
{
    /// <summary>Less than this part of the reserve is noise.</summary>
    private const int NoiseDivisor = 8;

    /// <summary>The most that is asked of the kernel at once: it kills when that does not fit.</summary>
    private const long HugePageBytes = 2L * 1024 * 1024;

    private static readonly Duration ChoiceInterval = Duration.FromSeconds(1);

    // The most that was free since the last choice.
    private long _freeBytesMax;
    private Instant _nextChoiceAt = Instant.Zero;

    /// <summary>Whether a workload that the kernel has killed was over its own budget. If not, it was
    /// evicted.</summary>
    public static bool HasMetLimit(long peakBytes, long limitBytes) =>
        peakBytes + HugePageBytes >= limitBytes;

    /// <summary>Takes a look at the memory. If it returns true, the host measures all workloads and calls
    /// <see cref="Choose"/>.</summary>
    public bool Observe(MemoryRoom room, IReadOnlyList<MemoryHolder> holders, Instant now)
    {
        _freeBytesMax = Math.Max(_freeBytesMax, room.FreeBytes);
        if (room.SpareBytes >= 0) return false;
        if (_freeBytesMax - room.FreeBytes >= room.ReserveBytes / NoiseDivisor) return true;
        // The kernel needs time to free the memory of an evicted workload.
        return now >= _nextChoiceAt && !holders.Any(holder => holder.IsEvicted);
    }

    /// <summary>The workload to evict; null for none.</summary>
    public MemoryHolder? Choose(MemoryRoom room, IReadOnlyList<MemoryHolder> holders, Instant now)
    {
        (_freeBytesMax, _nextChoiceAt) = (0, now + ChoiceInterval);
        // Workers can share a machine. The one whose workloads hold the most must act first.
        var share = (double)holders.Sum(holder => holder.Bytes) / Math.Max(1, room.UsedBytes);
        if (room.FreeBytes >= room.ReserveBytes * Math.Min(1, 2 * share)) return null;
        var chosen = holders
            .Where(holder => !holder.IsEvicted && holder.Bytes >= room.ReserveBytes / NoiseDivisor)
            .MaxBy(holder => (holder.IsOverLimit, holder.WeightAt(now)));
        chosen?.IsEvicted = true;
        return chosen;
    }
}

/// <summary>What <see cref="MemoryWatch"/> knows of one workload.</summary>
/// <param name="limitBytes">The workload's own memory limit.</param>
public sealed class MemoryHolder(long limitBytes)
{
    private const long GrowthBytesMin = 1L << 20;

    /// <summary>A steady workload is probably no leak. But a slow leak looks steady too, and must not push
    /// out every small workload that starts beside it.</summary>
    private const int SteadyDivisor = 8;

    private static readonly Duration SteadyAfter = Duration.FromSeconds(3);

    private long _peakBytes;
    private Instant _steadyAt = Instant.Zero;

    public long Bytes { get; private set; }

    public bool IsEvicted { get; internal set; }

    internal bool IsOverLimit => Bytes > limitBytes;

    public void Observe(long bytes, Instant now)
    {
        // A dying process shows no memory, although the kernel has not freed it yet.
        if (IsEvicted) return;
        Bytes = bytes;
        if (bytes - _peakBytes >= Math.Max(GrowthBytesMin, _peakBytes / 100))
            (_peakBytes, _steadyAt) = (bytes, now + SteadyAfter);
    }

    internal long WeightAt(Instant now) => now < _steadyAt ? Bytes : Bytes / SteadyDivisor;
}
