using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Decides whether a worker takes new work. It does not if its machine's memory is nearly full, or
/// if its workloads use more than its cores.</summary>
/// <remarks>Uses <see cref="DimensionGuard"/> with the same grace period as for workloads, but without a
/// kill.</remarks>
[Fingerprinted]
public sealed partial class WorkerBudget
{
    /// <summary>Share of the machine's memory.</summary>
    private const double MemoryShare = 0.95;

    /// <summary>Share of the cores; using all of them is normal.</summary>
    private const double CpuShare = 1.1;

    private readonly ResourceConfig _config;
    private readonly DimensionGuard _cpuGuard;
    private readonly AdaptiveKalmanFilter _memory;
    private DimensionGuard? _memoryGuard;
    private long _memoryTotal;
    private NodeReading? _last;

    public WorkerBudget(int cores, ResourceConfig config)
    {
        _config = config with { KillThreshold = double.MaxValue };
        _cpuGuard = GuardOf(cores * 100 * CpuShare);
        _memory = new AdaptiveKalmanFilter(config.ProcessNoise, config.MeasurementNoise, isRelative: true);
    }

    /// <summary>Why the worker takes no work; null if it does.</summary>
    public string? OverBudget { get; private set; }

    /// <summary>CPU time of the worker's own process and its workloads; memory of its machine.</summary>
    public ResourceUsage Usage { get; private set; }

    public long MemoryTotalBytes => _memoryTotal;

    /// <summary>Whether there was any reading.</summary>
    public bool IsKnown => _last is not null;

    /// <summary>Adds a reading of the machine; false if it is not newer than the last one.</summary>
    /// <param name="workloads">The use of all workloads together.</param>
    public bool Observe(NodeReading reading, ResourceUsage workloads)
    {
        var elapsed = _last is { } last ? reading.At - last.At : Duration.Zero;
        if (_last is not null && elapsed < ProcessResourceMonitor.IntervalMin) return false;
        var own = _last is { } before ? 100 * reading.CoresSince(before) : 0;
        _last = reading;
        _memory.Update(reading.MemoryUsedBytes);
        Usage = new ResourceUsage(
            workloads.CpuPercent + own, workloads.CpuDeviation, _memory.Estimate, _memory.Uncertainty);
        Judge(reading, elapsed);
        return true;
    }

    public void CheckInvariants()
    {
        _cpuGuard.CheckInvariants();
        _memoryGuard?.CheckInvariants();
        _memory.CheckInvariants();
        Invariant.Holds(OverBudget is null || IsKnown);
    }

    private void Judge(NodeReading reading, Duration passed)
    {
        if (reading.MemoryTotalBytes != _memoryTotal)
        {
            _memoryTotal = reading.MemoryTotalBytes;
            _memoryGuard = _memoryTotal > 0 ? GuardOf(_memoryTotal * MemoryShare) : null;
        }

        _cpuGuard.Observe(Usage.CpuPercent, Usage.CpuPercent, passed);
        while (_cpuGuard.Move(Usage.CpuPercent, Usage.CpuDeviation)) { }
        _memoryGuard?.Observe(reading.MemoryUsedBytes, Usage.MemoryBytes, passed);
        while (_memoryGuard?.Move(Usage.MemoryBytes, Usage.MemoryDeviation) == true) { }
        OverBudget = ReasonNow();
    }

    private string? ReasonNow()
    {
        if (_memoryGuard is { Level: >= GuardLevel.Throttle })
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"its machine uses {100 * Usage.MemoryBytes / _memoryTotal:F0}% of its memory");
        }

        return _cpuGuard.Level >= GuardLevel.Throttle
            ? string.Create(
                CultureInfo.InvariantCulture, $"its workloads together use {Usage.CpuPercent:F0}% of a core")
            : null;
    }

    // The budget whose throttle threshold is the given value.
    private DimensionGuard GuardOf(double throttleAt) =>
        new(throttleAt / _config.ThrottleThreshold, isCurable: false, _config);
}
