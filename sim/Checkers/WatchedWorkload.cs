using Hyperscale.Det.Kernel;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Sim.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A running workload with its violations, according to the samples that arrived. It uses what the
/// kernel knew at these moments.</summary>
internal sealed class WatchedWorkload(SimProcess process, Instant startedAt)
{
    /// <summary>Reported CPU time is rounded and can miss processes that nobody waited for. The result may be
    /// wrong by this share of the budget, in percent.</summary>
    private const int CpuTolerance = 10;

    private readonly Run[] _runs = new Run[6];
    private Instant _at = startedAt;
    private long _cpu;

    public SimProcess Process { get; } = process;

    public SortedMap<GuardDimension, GuardLevel> Levels { get; } = [];

    /// <summary>When its guard decided to kill it, by the host's clock.</summary>
    public Instant? KilledAt { get; set; }

    /// <summary>The last measurement before the kill.</summary>
    public TreeTruth LastSeen { get; private set; }

    /// <summary>How many samples in a row exceeded the CPU budget, each measured entirely under a
    /// throttle.</summary>
    public int HotWhileHeld { get; private set; }

    /// <summary>The longest time for which it may count as over budget.</summary>
    public Duration ViolatedOf(GuardDimension dimension) => _runs[(int)dimension * 2].Held;

    /// <summary>How long it was certainly over budget, without a lower sample.</summary>
    public Duration UnbrokenOf(GuardDimension dimension) => _runs[((int)dimension * 2) + 1].Clean;

    public void Note(Instant at, ResourceConfig config)
    {
        var elapsed = at - _at;
        if (elapsed < ProcessResourceMonitor.IntervalMin) return;
        var truth = Process.Tree.TruthAt(at);
        var cpu = 100.0 * (truth.Group.CpuNanoseconds - _cpu) / elapsed.Nanoseconds;
        var isHot = Note(GuardDimension.Cpu, cpu, CpuTolerance, elapsed, config);
        var held = Process.HeldSince == Instant.Never
            ? Instant.Never
            : Process.Host.Clock.LocalAt(Process.HeldSince);
        // Ignore CPU time from before the throttle, even if the sample arrived late.
        if (held != Instant.Never && held > _at) _runs[((int)GuardDimension.Cpu * 2) + 1] = default;
        HotWhileHeld = isHot && held <= _at ? HotWhileHeld + 1 : 0;
        Note(GuardDimension.Memory, truth.Group.MemoryBytes, 0, elapsed, config);
        Note(GuardDimension.FileDescriptors, truth.Group.FileDescriptors, 0, elapsed, config);
        (_at, _cpu) = (at, truth.Group.CpuNanoseconds);
        if (KilledAt is null) LastSeen = truth;
    }

    /// <summary>Whether it is certainly over budget.</summary>
    private bool Note(
        GuardDimension dimension, double used, int tolerance, Duration elapsed, ResourceConfig config)
    {
        var limit = Process.Limits.Of(dimension) * config.KillThreshold;
        ref var may = ref _runs[(int)dimension * 2];
        ref var must = ref _runs[((int)dimension * 2) + 1];
        may = may.With(used >= limit * (100 - tolerance) / 100, elapsed, config.SampleInterval);
        var isOver = used >= limit * (100 + tolerance) / 100;
        must = must.With(isOver, elapsed, config.SampleInterval);
        return isOver;
    }

    /// <summary>A series of high samples.</summary>
    /// <param name="Due">One interval for each sample after the first.</param>
    /// <param name="Passed">Time since the first sample, with shortened gaps.</param>
    /// <param name="Clean">Time since the last low sample.</param>
    /// <param name="Dips">Low samples since the last high one.</param>
    private readonly record struct Run(bool IsOpen, Duration Due, Duration Passed, Duration Clean, int Dips)
    {
        // Up to two low samples count as noise.
        private const int DipsMax = 2;

        // A sample may be late by this many intervals and still count for all of them.
        private const int LateMax = 2;

        public Duration Held => Duration.Shorter(Due, Passed);

        public Run With(bool isOver, Duration elapsed, Duration interval)
        {
            if (isOver && !IsOpen) return new Run(true, default, default, default, 0);
            if (!isOver && (!IsOpen || Dips == DipsMax)) return default;
            // After a late sample, the next one is early.
            var isClean = isOver && Dips == 0;
            return new Run(
                true,
                Due + interval,
                Passed + Duration.Shorter(elapsed, interval * LateMax),
                isClean ? Clean + Duration.Shorter(elapsed, interval) : Duration.Zero,
                isOver ? 0 : Dips + 1);
        }
    }
}
