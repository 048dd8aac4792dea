using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Counts the memory that the processes of one tree hold: what several of them share counts once, as
/// in a control group.</summary>
/// <remarks>The kernel tells quickly what a process has mapped, and slowly how much of that it shares. Shares
/// are measured at most a twentieth of the time. Until the next time, what a process has allocated since
/// counts in full, and what it has in common with others counts as it did when they were measured.
/// Memory counts if the kernel cannot drop it: heaps, stacks and shared memory. Pages in swap and mapped
/// files do not count. A file in a tmpfs counts only while a process maps it.</remarks>
[SupportedOSPlatform("linux")]
internal sealed class TreeMemory(TimeProvider time, string proc = "/proc")
{
    private const int PauseFactor = 20;

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, Measured> _measured = [];
    private Shares _shares;
    private TimeSpan _pause = TimeSpan.Zero;
    private long _measuredAt;

    // How much the last reading would have counted more than once.
    private long _overlapBytes;

    /// <summary>The bytes of all processes, without measuring shares. Any thread may call it.</summary>
    /// <exception cref="IOException">They cannot be read now.</exception>
    public long Estimate(IReadOnlyList<ProcessStat> processes)
    {
        var mapped = processes.Select(one => ProcessScan.MemoryOf(one.Id, proc).Total).Append(0).ToList();
        return Math.Max(mapped.Max(), mapped.Sum() - Volatile.Read(ref _overlapBytes));
    }

    /// <summary>Bytes that each process holds, by its id; 0 of one that has ended.</summary>
    /// <exception cref="IOException">They cannot be read now.</exception>
    public IReadOnlyDictionary<int, long> Of(IReadOnlyList<ProcessStat> processes)
    {
        var mapped = new Dictionary<int, ProcessMemory>(processes.Count);
        foreach (var process in processes) mapped[process.Id] = ProcessScan.MemoryOf(process.Id, proc);
        if (mapped.Values.Count(memory => memory.Total > 0) <= 1)
        {
            // Who is alone shares with nobody. Whoever comes next is to be measured at once.
            _pause = TimeSpan.Zero;
            Volatile.Write(ref _overlapBytes, 0);
            return mapped.ToDictionary(memory => memory.Key, memory => memory.Value.Total);
        }

        if (time.GetElapsedTime(_measuredAt) >= _pause) Measure(processes, mapped);
        var held = new Dictionary<int, long>(processes.Count);
        foreach (var process in processes) held[process.Id] = Held(process, mapped[process.Id]);
        Volatile.Write(ref _overlapBytes, mapped.Values.Sum(memory => memory.Total) - held.Values.Sum());
        return held;
    }

    private void Measure(
        IReadOnlyList<ProcessStat> processes, Dictionary<int, ProcessMemory> mapped)
    {
        var began = time.GetTimestamp();
        _measured.Clear();
        var (all, held) = (default(ProcessMemory), default(ProcessMemory));
        foreach (var process in processes)
        {
            var most = mapped[process.Id];
            // What cannot be told may all be its own.
            var own = ProcessScan.ShareOfMemory(process.Id, proc) ?? most;
            _measured[process.Id] = new Measured(process.StartTicks, most, own.Total);
            all = new ProcessMemory(all.Anonymous + most.Anonymous, all.Shared + most.Shared);
            held = new ProcessMemory(held.Anonymous + own.Anonymous, held.Shared + own.Shared);
        }

        _shares = new Shares(Ratio(held.Anonymous, all.Anonymous), Ratio(held.Shared, all.Shared));
        _measuredAt = time.GetTimestamp();
        var pause = time.GetElapsedTime(began, _measuredAt) * PauseFactor;
        _pause = pause < PauseMax ? pause : PauseMax;
    }

    private long Held(in ProcessStat process, ProcessMemory mapped)
    {
        if (!_measured.TryGetValue(process.Id, out var known) || known.Start != process.StartTicks)
            return (long)((mapped.Anonymous * _shares.Anonymous) + (mapped.Shared * _shares.Shared));
        var allocated = mapped.Anonymous - known.Mapped.Anonymous;
        var joined = (long)((mapped.Shared - known.Mapped.Shared) * _shares.Shared);
        return Math.Clamp(known.Held + allocated + joined, 0, mapped.Total);
    }

    // What nobody had yet is nobody else's.
    private static double Ratio(long held, long mapped) =>
        mapped == 0 ? 1 : Math.Min(1, (double)held / mapped);

    private readonly record struct Measured(long Start, ProcessMemory Mapped, long Held);

    /// <summary>Of what the tree's processes have mapped, the part that they hold together.</summary>
    private readonly record struct Shares(double Anonymous, double Shared);
}
