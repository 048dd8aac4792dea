using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Keeps a workload within its budget: warns, throttles, then kills.</summary>
/// <remarks>CPU, memory and file descriptors have separate levels, and the highest decides. A level rises by
/// one after a violation has lasted for the grace period. It falls by one after the filtered value was lower
/// for as long. A kill is final. Throttling reduces CPU use, so the guard kills for CPU only if a throttle
/// for one grace period did not help. It does not reduce memory or file descriptors; it only slows their
/// growth. A load generator is not throttled for those, because its pauses would look like latencies of the
/// target. It starts no more users instead. A kill sends SIGTERM, after 5 s SIGKILL, and repeats that until
/// the tree has ended. If the kernel killed a process at the memory limit, the guard kills the rest at
/// once.</remarks>
[Fingerprinted]
public sealed partial class ResourceGuard : IMachine<GuardInput, GuardEffect, GuardVerdict>
{
    /// <summary>Target for a throttled tree, between the thresholds for throttle and kill. The tree then
    /// stays throttled while it wants more.</summary>
    private const double HoldAt = 2.0 / 3;

    // Reduce the quota fast, because a kill comes next. Raise it slowly.
    private const double AdjustMin = 0.7;
    private const double AdjustMax = 1.1;
    private const int RunPermilleMin = 20;
    private const int BrakePermille = 500;

    /// <summary>A brake leaves at least this much of a core, or the whole budget if that is less. The
    /// workload can then still answer, free memory and close files.</summary>
    private const double BrakeCpuPercentMin = 20;

    // A tree that fills its room exactly is left alone. One that wants more is held between these shares.
    private const double RoomFrom = 1.05;
    private const double RoomUntil = 1.15;

    private readonly ProcessResourceMonitor _monitor;
    private readonly DimensionGuard[] _dimensions;
    private readonly bool _generatesLoad;
    private readonly GuardRecord _record = new();

    // The exact quota, and the last order that was given.
    private double _quota;
    private double _share;
    private ThrottleOrder? _given;
    private Instant _throttledAt = Instant.Zero;
    private bool _isRampHeld;

    /// <param name="generatesLoad">Whether the tree is a load generator or tool. A pause would look like
    /// latency, so it is only asked to start no more users.</param>
    public ResourceGuard(
        ResourceLimits limits, ResourceConfig config, Instant startedAt, bool generatesLoad = false)
    {
        _generatesLoad = generatesLoad;
        _monitor = new ProcessResourceMonitor(config, startedAt);
        _memoryLimit = config.MemoryLimitOf(limits);
        _dimensions =
        [
            .. Dimensions.Select(dimension => new DimensionGuard(
                limits.Of(dimension), isCurable: dimension == GuardDimension.Cpu, config)),
        ];
    }

    /// <summary>The highest level of all resources.</summary>
    public GuardLevel Level => _dimensions.Max(dimension => dimension.Level);

    public ResourceMetrics Metrics => _monitor.Metrics;

    /// <summary>CPU time of the tree; null if it was never measured.</summary>
    public long? CpuMilliseconds => IsRead || _cpuAtEnd is not null
        ? Math.Max(_monitor.CpuNanoseconds, _cpuAtEnd ?? 0) / 1_000_000
        : null;

    /// <summary>The highest measured memory, or the kernel's limit if the tree reached it; null before the
    /// first sample.</summary>
    public long? PeakMemoryBytes => IsRead || _bytesAtKill is not null
        ? Math.Max(_monitor.PeakMemoryBytes, _bytesAtKill ?? 0)
        : null;

    /// <summary>Only of the resources that it has warned of.</summary>
    public IReadOnlyList<GuardTime> Times => _dimensions.All(one => one.Warned == Duration.Zero) ? [] :
    [
        .. from resource in Dimensions
           let guard = _dimensions[(int)resource]
           where guard.Warned > Duration.Zero
           select new GuardTime(resource, guard.Warned, guard.Throttled),
    ];

    private bool IsRead => Metrics.SampleCount > 0;

    /// <summary>The current throttle; null without one.</summary>
    public ThrottleOrder? Throttled => _given;

    /// <summary>Whether the load generator must not start more users.</summary>
    public bool IsRampHeld => _isRampHeld;

    private static IEnumerable<GuardDimension> Dimensions =>
        [GuardDimension.Cpu, GuardDimension.Memory, GuardDimension.FileDescriptors];

    public GuardLevel LevelOf(GuardDimension dimension) => _dimensions[(int)dimension].Level;

    /// <inheritdoc/>
    public GuardVerdict Step(GuardInput input, Instant now, Outbox<GuardEffect> outbox) => input switch
    {
        GuardInput.Sampled sampled => OnSampled(sampled, now, outbox),
        GuardInput.Tick => OnTick(now, outbox),
        GuardInput.Hasten hasten => OnHasten(hasten),
        GuardInput.Exited exited => OnExited(exited.End, now, outbox),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        _monitor.CheckInvariants();
        foreach (var dimension in _dimensions) dimension.CheckInvariants();
        Invariant.Holds((Level == GuardLevel.Kill) == _killedAt is not null);
        Invariant.Holds((_given is not null) == (Level == GuardLevel.Throttle && IsSlowedDown));
        Invariant.Holds(_isRampHeld == (_generatesLoad && Level == GuardLevel.Throttle && IsFull));
        // A kill continues until the tree has ended.
        Invariant.Holds((_signalAt != Instant.Never) == (_killedAt is not null && !_isGone));
        _record.CheckInvariants();
    }

    private GuardVerdict OnSampled(GuardInput.Sampled sampled, Instant now, Outbox<GuardEffect> outbox)
    {
        var before = _monitor.Sample.At;
        var isFirst = _monitor.Metrics.SampleCount == 0;
        if (sampled.Reading.At > now) return GuardVerdict.Stale;
        if (!_monitor.Observe(sampled.Reading, sampled.MemoryTotalBytes)) return GuardVerdict.Stale;
        var sample = _monitor.Sample;
        if (_killedAt is not null)
        {
            // Do not record samples after the kill, so that the evidence stays complete.
            _processesSeen = Math.Max(_processesSeen, sample.Processes);
            return GuardVerdict.Ending;
        }

        _record.Note(sample, Metrics);

        var passed = isFirst ? Duration.Zero : sample.At - before;
        _dimensions[(int)GuardDimension.Cpu].ThrottleFrom = sampled.CpuRoom * RoomFrom;
        Judge(GuardDimension.Cpu, sample.CpuPercent, Metrics.CpuPercent, Metrics.CpuUncertainty);
        Judge(GuardDimension.Memory, sample.MemoryBytes, Metrics.MemoryBytes, Metrics.MemoryUncertainty);
        Judge(GuardDimension.FileDescriptors, sample.FileDescriptors, Metrics.FileDescriptorCount, 0);
        if (sampled.Reading.Group is { KilledAtLimit: > 0 and var killed })
            BlameMemory(killed, now, outbox);
        Act(now, outbox);
        return GuardVerdict.Accepted;

        void Judge(GuardDimension at, double raw, double estimate, double uncertainty)
        {
            var dimension = _dimensions[(int)at];
            dimension.CountTime(before, sample.At);
            dimension.Observe(raw, estimate, passed);
            // Ignore samples taken before the throttle when deciding to kill.
            if (at == GuardDimension.Cpu && before < _throttledAt) dimension.Forgive();
            for (var from = dimension.Level; dimension.Move(estimate, uncertainty); from = dimension.Level)
            {
                if (at == GuardDimension.Cpu && dimension.Level == GuardLevel.Throttle) _throttledAt = now;
                Tell(at, from, now, outbox);
            }
        }
    }

    private void Tell(GuardDimension at, GuardLevel from, Instant now, Outbox<GuardEffect> outbox)
    {
        var to = LevelOf(at);
        _dimensions[(int)at].NoteMove(now);
        _record.Note(at, from, to, now);
        outbox.Emit(new GuardEffect.ChangeLevel(at, from, to));
    }

    /// <summary>Whether a throttle applies, to reduce CPU use or as a brake.</summary>
    private bool IsSlowedDown => !_generatesLoad || LevelOf(GuardDimension.Cpu) == GuardLevel.Throttle;

    /// <summary>Whether it uses too much of something that a pause does not reduce.</summary>
    private bool IsFull => LevelOf(GuardDimension.Memory) == GuardLevel.Throttle
        || LevelOf(GuardDimension.FileDescriptors) == GuardLevel.Throttle;

    private void Act(Instant now, Outbox<GuardEffect> outbox)
    {
        HoldRamp(_generatesLoad && Level == GuardLevel.Throttle && IsFull, outbox);
        switch (Level)
        {
            case GuardLevel.Throttle when IsSlowedDown:
                Throttle(outbox);
                break;
            case GuardLevel.None or GuardLevel.Warn or GuardLevel.Throttle:
                Release(outbox);
                break;
            case GuardLevel.Kill:
                // A throttled tree could not react to SIGTERM.
                Release(outbox);
                Kill(now, outbox);
                break;
            default:
                throw new UnreachableException($"unhandled {Level}");
        }
    }

    private void HoldRamp(bool isHeld, Outbox<GuardEffect> outbox)
    {
        if (_isRampHeld == isHeld) return;
        _isRampHeld = isHeld;
        outbox.Emit(new GuardEffect.HoldRamp(isHeld));
    }

    private void Release(Outbox<GuardEffect> outbox)
    {
        if (_given is null) return;
        _given = null;
        outbox.Emit(new GuardEffect.Resume());
    }

    /// <summary>Throttles the tree to its budget, or to half of its CPU use if CPU is not the problem. The
    /// quota is adjusted to the measured use, because hosts enforce it only roughly.</summary>
    private void Throttle(Outbox<GuardEffect> outbox)
    {
        var used = Math.Max(1, _monitor.Sample.CpuPercent);
        var (low, high) = (ThresholdOf(GuardLevel.Throttle), ThresholdOf(GuardLevel.Kill));
        if (low >= _dimensions[(int)GuardDimension.Cpu].ThrottleFrom)
            high = Math.Min(high, low / RoomFrom * RoomUntil);
        var target = low + (HoldAt * (high - low));
        if (_given is null)
        {
            _quota = Math.Min(target, Math.Max(BrakeCpuPercentMin, Metrics.CpuPercent / 2));
            _share = 0.5;
            if (LevelOf(GuardDimension.Cpu) == GuardLevel.Throttle)
                (_quota, _share) = (target, Math.Min(1, target / used));
        }
        else if (LevelOf(GuardDimension.Cpu) == GuardLevel.Throttle)
        {
            // Uneven samples press a tree below the threshold. It must get back before its throttle ends.
            var most = Metrics.CpuPercent < low ? 1 / AdjustMin : AdjustMax;
            var factor = Math.Clamp(target / used, AdjustMin, most);
            _quota = Math.Clamp(_quota * factor, target / 2, Math.Max(target, high));
            _share *= factor;
        }

        var isBraked = LevelOf(GuardDimension.Cpu) < GuardLevel.Throttle;
        _share = Math.Clamp(_share, RunPermilleMin / 1000.0, isBraked ? BrakePermille / 1000.0 : 1);
        var order = new ThrottleOrder(Math.Max(1, (int)_quota), (int)(_share * 1000));
        if (_given is { } given && IsAlike(given, order)) return;
        _given = order;
        outbox.Emit(new GuardEffect.Throttle(order));
    }

    private double ThresholdOf(GuardLevel level) => _dimensions[(int)GuardDimension.Cpu].ThresholdOf(level);

    private static bool IsAlike(ThrottleOrder a, ThrottleOrder b) =>
        Math.Abs(a.CpuPercent - b.CpuPercent) * 50 <= a.CpuPercent
        && Math.Abs(a.RunPermille - b.RunPermille) * 50 <= a.RunPermille;
}
