using System.Runtime.InteropServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Measures a process tree and filters the results.</summary>
/// <remarks>CPU time is the sum of each process's increase. Processes are identified by id and start time,
/// because ids are reused. If a process ended, its time is counted when its parent gets it. If it vanished in
/// another way, its time since the last reading is lost. CPU noise is in percent of a core, memory noise in
/// percent of the value. A gap between readings counts as one long interval.</remarks>
/// <param name="startedAt">When the tree started, with no CPU time used.</param>
[Fingerprinted]
public sealed partial class ProcessResourceMonitor(ResourceConfig config, Instant startedAt)
{
    /// <summary>Readings that are closer together do not give a useful rate.</summary>
    public static readonly Duration IntervalMin = Duration.FromMilliseconds(20);

    private readonly AdaptiveKalmanFilter _cpu = new(config.ProcessNoise, config.MeasurementNoise);
    private readonly AdaptiveKalmanFilter _memory =
        new(config.ProcessNoise, config.MeasurementNoise, isRelative: true);

    // The processes of the last reading, by id and start time. The second list is reused.
    private List<ProcessReading> _last = [];
    [NotInFingerprint("only used within a step")]
    private List<ProcessReading> _now = [];
    private long _groupCpu;

    /// <summary>The newest reading, unfiltered; all zero before the first.</summary>
    public ResourceSample Sample { get; private set; } = new(startedAt, 0, 0, 0, 0);

    public ResourceMetrics Metrics { get; private set; }

    /// <summary>CPU time of the tree up to the newest reading.</summary>
    public long CpuNanoseconds { get; private set; }

    /// <summary>The highest memory use of all readings.</summary>
    public long PeakMemoryBytes { get; private set; }

    /// <summary>Adds a reading; false if it is not later than the last one by at least
    /// <see cref="IntervalMin"/>.</summary>
    /// <param name="memoryTotalBytes">Memory of the machine; 0 if unknown.</param>
    public bool Observe(TreeReading reading, long memoryTotalBytes)
    {
        var elapsed = reading.At - Sample.At;
        if (elapsed < IntervalMin) return false;
        var used = reading.Group is { } group ? UsedBy(group) : UsedBy(reading.Processes);
        var (memory, descriptors, processes) = reading.Group is { } sums
            ? (sums.MemoryBytes, sums.FileDescriptors, sums.Processes)
            : Sum(reading.Processes);
        Sample = new ResourceSample(
            reading.At, 100.0 * used / elapsed.Nanoseconds, memory, descriptors, processes);
        CpuNanoseconds += used;
        PeakMemoryBytes = Math.Max(PeakMemoryBytes, memory);
        _cpu.Update(Sample.CpuPercent);
        _memory.Update(memory);
        Metrics = new ResourceMetrics(
            _cpu.Estimate,
            _cpu.Uncertainty,
            _memory.Estimate,
            _memory.Uncertainty,
            memoryTotalBytes > 0 ? 100 * _memory.Estimate / memoryTotalBytes : 0,
            descriptors,
            reading.At,
            _cpu.Samples,
            processes);
        return true;
    }

    public void CheckInvariants()
    {
        _cpu.CheckInvariants();
        _memory.CheckInvariants();
        Invariant.Holds(Sample.CpuPercent >= 0);
        for (var i = 1; i < _last.Count; i++) Invariant.Holds(Compare(_last[i - 1], _last[i]) < 0);
    }

    private long UsedBy(GroupReading group)
    {
        var used = Math.Max(0, group.CpuNanoseconds - _groupCpu);
        _groupCpu = Math.Max(_groupCpu, group.CpuNanoseconds);
        return used;
    }

    private long UsedBy(IReadOnlyList<ProcessReading> processes)
    {
        Sort(processes);
        long own = 0, reaped = 0, gone = 0;
        var at = 0;
        foreach (var process in CollectionsMarshal.AsSpan(_now))
        {
            while (at < _last.Count && Compare(_last[at], process) < 0) gone += TotalOf(_last[at++]);
            var isKnown = at < _last.Count && Compare(_last[at], process) == 0;
            var before = isKnown ? _last[at++] : default;
            own += Math.Max(0, process.CpuNanoseconds - before.CpuNanoseconds);
            reaped += Math.Max(0, process.ReapedCpuNanoseconds - before.ReapedCpuNanoseconds);
        }

        while (at < _last.Count) gone += TotalOf(_last[at++]);
        (_last, _now) = (_now, _last);
        // The part up to the last reading was already counted.
        return own + Math.Max(0, reaped - gone);
    }

    private void Sort(IReadOnlyList<ProcessReading> processes)
    {
        _now.Clear();
        _now.AddRange(processes);
        _now.Sort(Compare);
        // A process can be listed twice if processes start and end during the reading.
        var kept = 0;
        for (var i = 0; i < _now.Count; i++)
        {
            if (kept > 0 && Compare(_now[kept - 1], _now[i]) == 0) continue;
            _now[kept++] = _now[i];
        }

        _now.RemoveRange(kept, _now.Count - kept);
    }

    private (long Memory, int Descriptors, int Processes) Sum(IReadOnlyList<ProcessReading> processes)
    {
        Invariant.Holds(_last.Count <= processes.Count);
        var (memory, descriptors, living) = (0L, 0, 0);
        foreach (var process in CollectionsMarshal.AsSpan(_last))
        {
            if (process.IsZombie) continue;
            memory += process.MemoryBytes;
            descriptors += process.FileDescriptors;
            living++;
        }

        return (memory, descriptors, living);
    }

    private static long TotalOf(in ProcessReading process) =>
        process.CpuNanoseconds + process.ReapedCpuNanoseconds;

    private static int Compare(ProcessReading a, ProcessReading b) =>
        a.Pid != b.Pid ? a.Pid.CompareTo(b.Pid) : a.StartTime.CompareTo(b.StartTime);
}
