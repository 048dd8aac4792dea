using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A running workload with its violations, according to the samples that arrived. It uses what the
/// kernel knew at these moments.</summary>
internal sealed class WatchedWorkload(SimProcess process, Instant startedAt)
{
    /// <summary>Reported CPU time is rounded and can miss processes that nobody waited for. The result may be
    /// wrong by this share of the budget, in percent.</summary>
    private const int CpuTolerance = 10;

    private static readonly (double Least, double Most) NoRoom = (double.MaxValue, double.MaxValue);

    private readonly Run[] _runs = new Run[3 * 3 * 2];
    private readonly Duration[] _low = new Duration[3];
    private Instant _at = startedAt;
    private long _cpu;

    // A command without a budget is throttled beyond that.
    private (double Least, double Most) _room;

    public SimProcess Process { get; } = process;

    public SortedMap<GuardDimension, GuardLevel> Levels { get; } = [];

    /// <summary>When its guard decided to kill it, by the host's clock.</summary>
    public Instant? KilledAt { get; set; }

    /// <summary>The last measurement before the kill.</summary>
    public TreeTruth LastSeen { get; private set; }

    /// <summary>How many samples in a row exceeded the CPU budget, each measured entirely under a
    /// throttle.</summary>
    public int HotWhileHeld { get; private set; }

    /// <summary>The longest time for which it may count as above the level's threshold.</summary>
    public Duration ViolatedOf(GuardDimension dimension, GuardLevel level) =>
        _runs[IndexOf(dimension, level)].Held;

    /// <summary>How long it was certainly above the level's threshold, without a lower sample.</summary>
    public Duration UnbrokenOf(GuardDimension dimension, GuardLevel level) =>
        _runs[IndexOf(dimension, level) + 1].Clean;

    /// <summary>How long it has used far less than what a warning needs.</summary>
    public Duration LowOf(GuardDimension dimension) => _low[(int)dimension];

    /// <param name="cpuRoom">What the workloads that run beside it leave; null if there are none.</param>
    public void Note(Instant at, int? cpuRoom, ResourceConfig config)
    {
        var yields = Process.Workflow is { Exec.Results: null, Budget: null or { CpuPercent: null } };
        // A workload that waits for its files has its cores too, so the true room may be smaller.
        _room = yields ? (100 * Process.Workflow.Cores, 1.05 * cpuRoom ?? double.MaxValue) : NoRoom;
        var elapsed = at - _at;
        if (elapsed < ProcessResourceMonitor.IntervalMin) return;
        var truth = Process.Tree.TruthAt(at);
        var cpu = 100.0 * (truth.Group.CpuNanoseconds - _cpu) / elapsed.Nanoseconds;
        var isHot = Note(GuardDimension.Cpu, cpu, CpuTolerance, elapsed, config);
        var held = Process.HeldSince == Instant.Never
            ? Instant.Never
            : Process.Host.Clock.LocalAt(Process.HeldSince);
        // Ignore CPU time from before the throttle, even if the sample arrived late.
        if (held != Instant.Never && held > _at)
            _runs[IndexOf(GuardDimension.Cpu, GuardLevel.Kill) + 1] = default;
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
        var (budget, isOver) = (Process.Limits.Of(dimension), false);
        var room = dimension == GuardDimension.Cpu ? _room : NoRoom;
        _low[(int)dimension] = used < Math.Min(budget * config.WarnThreshold, room.Least) * 3 / 4
            ? LowOf(dimension) + Duration.Shorter(elapsed, config.SampleInterval)
            : Duration.Zero;
        double[] thresholds = [config.WarnThreshold, config.ThrottleThreshold, config.KillThreshold];
        for (var level = GuardLevel.Warn; level <= GuardLevel.Kill; level++)
        {
            var limit = budget * thresholds[level - GuardLevel.Warn];
            var (least, most) = level == GuardLevel.Kill
                ? (limit, limit)
                : (Math.Min(limit, room.Least), Math.Min(limit, room.Most));
            ref var may = ref _runs[IndexOf(dimension, level)];
            ref var must = ref _runs[IndexOf(dimension, level) + 1];
            may = may.With(used >= least * (100 - tolerance) / 100, elapsed, config.SampleInterval);
            isOver = used >= most * (100 + tolerance) / 100;
            must = must.With(isOver, elapsed, config.SampleInterval);
        }

        return isOver;
    }

    // The run that may have been above the level. The next one certainly was.
    private static int IndexOf(GuardDimension dimension, GuardLevel level) =>
        (((int)dimension * 3) + (level - GuardLevel.Warn)) * 2;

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
