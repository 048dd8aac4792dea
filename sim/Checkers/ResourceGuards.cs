using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Guards warn, throttle and kill workloads that use too much for long enough, in time, and no
/// others. A throttle ends when the use falls. No process survives a kill, and killed workloads are only
/// retried if the job wants that.</summary>
/// <remarks>Uses the unfiltered samples that arrived. For paused or slow workers, the time starts when they
/// continue.</remarks>
/// <param name="lastOf">How the attempt before this one ended, according to a manager; null if
/// unknown.</param>
public sealed class ResourceGuards(Func<SimHost, AttemptKey, AttemptState?> lastOf) : Checker(
    "resource-guards", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Samples)
{
    /// <summary>Rounding of the timer, a batch before it, and the end itself.</summary>
    private static readonly Duration Slack = Duration.FromSeconds(1);

    // Samples beyond the grace period, because a CPU throttle is tried for a grace period of its own.
    private const int KillSamples = 3;
    private const int CpuGraces = 2;
    private const int CpuSamples = 6;

    // How long the filter remembers a high use.
    private const int FilterSamples = 5;

    // A throttle works from the next sample on, and may be slightly late.
    private const int HotMax = 2;

    private readonly SortedMap<AttemptKey, WatchedWorkload> _watched = [];
    private readonly SortedMap<AttemptKey, WatchedWorkload> _ended = [];
    private readonly SortedKeys<AttemptKey> _taken = [];

    public ResourceGuards()
        : this((host, attempt) => host.Node is ManagerNode manager
            && manager.Ledger.Find(attempt)?.Earlier is { Count: > 0 } earlier ? earlier[^1].State : null)
    {
    }

    private ResourceConfig Config => World.Plan.Options.Worker.Resources;

    public override void OnProcessStarted(SimProcess process)
    {
        if (Config.IsEnabled) _watched[process.Attempt] = new WatchedWorkload(process, process.Host.LocalNow);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (_watched.Remove(process.Attempt, out var watched)) _ended[process.Attempt] = watched;
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Place.Role != NodeRole.Worker) return;
        var sampled = input as NodeInput.ResourcesSampled;
        foreach (var workload in sampled?.Workloads ?? []) Note(workload);
        foreach (var effect in effects)
            if (effect is NodeEffect.Emit { Event: var told }) OnTold(host, told);
        if (sampled is null) return;
        foreach (var (attempt, _) in sampled.Workloads)
            if (_watched.TryGetValue(attempt, out var watched)) Judge(attempt, watched);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.AttemptAccepted accepted && _taken.Add(accepted.Attempt))
            Require(host.Node is not WorkerNode { OverBudget: not null },
                $"{host.Id} accepts {accepted.Attempt} although it takes no work");
        if (message is not Message.StartAttempt { Attempt: { Attempt: > 1 } attempt } start) return;
        if (lastOf(host, attempt) != AttemptState.KilledByGuard) return;
        Require(start.Workflow.Budget is { RetryKilled: true },
            $"{host.Id} starts {attempt} although the one before was killed by its guard");
    }

    public override void OnSample()
    {
        foreach (var (attempt, watched) in _watched)
        {
            if (watched.KilledAt is not { } at) continue;
            var host = watched.Process.Host;
            // Each process that a kill missed costs another check.
            var late = ResourceConfig.TerminateGrace + Slack
                + (ResourceConfig.VerifyInterval * watched.Process.Tree.Missed);
            if (World.Now <= host.HamperedUntil + late) continue;
            Require(host.LocalNow <= at + late,
                $"{attempt} was killed by its guard at {at} of {host.Id} and lives at {host.LocalNow}");
        }
    }

    private void Note(WorkloadReading workload)
    {
        if (!_watched.TryGetValue(workload.Attempt, out var watched)) return;
        // By now the host has carried out what the guard made of the last sample.
        if (!watched.Process.IsStopped && watched.KilledAt is null) JudgeHost(watched);
        var host = watched.Process.Host;
        var taken = _watched.Values.Where(other =>
            other != watched && other.Process.Host == host && other.Process.IsRunning)
            .Sum(other => other.Process.Workflow.Cores);
        var room = 100 * Math.Max(watched.Process.Workflow.Cores, host.Place.Cores - taken);
        watched.Note(workload.Reading.At, taken > 0 && !host.IsOtherBuild ? room : null, Config);
    }

    /// <summary>Compares what the host does to the workload with what the workload uses. What its worker
    /// tells does not count here.</summary>
    private void JudgeHost(WatchedWorkload watched)
    {
        var (process, all) = (watched.Process, Enum.GetValues<GuardDimension>());
        var (isHeld, isLoad) =
            (process.HeldSince != Instant.Never, process.Workflow.Kind != WorkflowKind.Exec);
        // Nobody can hold the users of a tool.
        var isRampHeld = process.IsRampHeld || process.Workflow.Tool is not null;
        var within = Config.GracePeriod + (Config.SampleInterval * KillSamples);
        foreach (var dimension in all)
        {
            var over = watched.UnbrokenOf(dimension, GuardLevel.Throttle);
            Require(
                over < within || (isLoad && dimension != GuardDimension.Cpu ? isRampHeld : isHeld),
                $"{process.Attempt} has been near its budget of {dimension} for {over}, and runs freely");
            over = watched.UnbrokenOf(dimension, GuardLevel.Warn);
            Require(over < within || watched.Levels.GetValueOrDefault(dimension) >= GuardLevel.Warn,
                $"{process.Attempt} has used much of its budget of {dimension} for {over}, without a "
                + $"warning");
        }

        var low = all.Min(watched.LowOf);
        Require(low < within + (Config.SampleInterval * FilterSamples) || !(isHeld || process.IsRampHeld),
            $"{process.Attempt} has been far below its budget for {low}, and is still held back");
    }

    private void Judge(AttemptKey attempt, WatchedWorkload watched)
    {
        if (watched.Process.IsStopped || watched.KilledAt is not null) return;
        var within = Config.GracePeriod + (Config.SampleInterval * KillSamples);
        EndsWithin(attempt, watched, GuardDimension.Memory, within);
        EndsWithin(attempt, watched, GuardDimension.FileDescriptors, within);
        within = (Config.GracePeriod * CpuGraces) + (Config.SampleInterval * CpuSamples);
        EndsWithin(attempt, watched, GuardDimension.Cpu, within);
        if (!IsHeldHog(watched.Process)) return;
        World.Coverage.Sometimes(Probe.GuardHeldAHog);
        Require(watched.HotWhileHeld <= HotMax,
            $"{attempt} is held back since {watched.Process.HeldSince} and was over its budget of the "
            + $"processor in the last {watched.HotWhileHeld} samples");
    }

    private void EndsWithin(
        AttemptKey attempt, WatchedWorkload watched, GuardDimension dimension, Duration within)
    {
        var held = watched.UnbrokenOf(dimension, GuardLevel.Kill);
        Require(held < within,
            $"{attempt} has been over its budget of {dimension} for {held}, and its guard is at level "
            + $"{watched.Levels.GetValueOrDefault(dimension)}");
    }

    private void OnTold(SimHost host, TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.GuardLevelChanged changed:
                OnLevel(host, changed);
                break;
            case TelemetryEvent.WorkloadThrottled throttled:
                OnThrottled(throttled);
                break;
            case TelemetryEvent.RampHeld held:
                OnRampHeld(held);
                break;
            case TelemetryEvent.ResourceKilled killed:
                OnKilled(killed);
                break;
            case TelemetryEvent.AttemptEnded { State: AttemptState.KilledByGuard } ended:
                NothingLives(ended.Attempt);
                break;
            default:
                break;
        }
    }

    private void OnLevel(SimHost host, TelemetryEvent.GuardLevelChanged changed)
    {
        Require(Config.IsEnabled, $"guards are off, and that of {changed.Attempt} goes to {changed.To}");
        if (!_watched.TryGetValue(changed.Attempt, out var watched)) return;
        var at = watched.Levels.GetValueOrDefault(changed.Dimension);
        Require(changed.From == at && Math.Abs((int)changed.To - (int)at) == 1,
            $"the guard of {changed.Attempt} goes from {changed.From} of {changed.Dimension} to "
            + $"{changed.To}; it was at {at}");
        watched.Levels[changed.Dimension] = changed.To;
        if (changed.To == GuardLevel.Warn) World.Coverage.Sometimes(Probe.GuardWarned);
        if (changed.To < changed.From) return;
        var held = watched.ViolatedOf(changed.Dimension, changed.To);
        Require(held >= Config.GracePeriod,
            $"the guard of {changed.Attempt} goes to {changed.To}; it was over that share of its budget of "
            + $"{changed.Dimension} for {held}");
        if (changed.To != GuardLevel.Kill) return;
        World.Coverage.Sometimes(Probe.GuardKilled);
        watched.KilledAt ??= host.LocalNow;
        if (changed.Dimension != GuardDimension.Cpu) return;
        World.Coverage.Sometimes(Probe.GuardKilledForCpu);
        Require(!IsFirm(watched.Process) || !IsHog(watched.Process),
            $"the guard of {changed.Attempt} kills it for its use of the processor, which {host.Id} can hold "
            + $"to its budget");
    }

    /// <summary>A load generator is only throttled for its CPU use.</summary>
    private void OnThrottled(TelemetryEvent.WorkloadThrottled throttled)
    {
        if (throttled.Order is not null) World.Coverage.Sometimes(Probe.GuardThrottled);
        if (throttled.Order is null || !_watched.TryGetValue(throttled.Attempt, out var watched)) return;
        Require(
            watched.Process.Workflow.Kind == WorkflowKind.Exec
                || watched.Levels.GetValueOrDefault(GuardDimension.Cpu) >= GuardLevel.Throttle,
            $"{throttled.Attempt} generates load and is slowed down, though not for its processor");
    }

    private void OnRampHeld(TelemetryEvent.RampHeld held)
    {
        if (!_watched.TryGetValue(held.Attempt, out var watched)) return;
        Require(watched.Process.Workflow.Kind == WorkflowKind.Http,
            $"the users of {held.Attempt} are held or let go, and it has none");
    }

    /// <summary>All processes of the tree were killed, and no others.</summary>
    private void OnKilled(TelemetryEvent.ResourceKilled killed)
    {
        var (attempt, kill) = (killed.Attempt, killed.Kill);
        NothingLives(attempt);
        if (kill.WasForced) World.Coverage.Sometimes(Probe.GuardForcedTheEnd);
        if (!_ended.TryGetValue(attempt, out var watched)) return;
        // The kernel or the host may kill before the first sample, and counts for itself.
        if (watched.Process is { KilledAtLimit: > 0 } or { Eviction: not null }) return;
        var seen = watched.LastSeen;
        var most = seen.Group.Processes + watched.Process.Tree.Family.Started - seen.Started;
        Require(kill.ProcessesKilled >= seen.Group.Processes && kill.ProcessesKilled <= most,
            $"{kill.ProcessesKilled} processes of {attempt} are said to have been killed; "
            + $"{seen.Group.Processes} to {most} were");
    }

    private void NothingLives(AttemptKey attempt)
    {
        foreach (var process in World.Processes.Of(attempt))
        {
            var living = process.Tree.Family.Living.Count;
            Require(!process.IsRunning && living == 0,
                $"{attempt} is said to have been killed by its guard, and {living} of its processes live");
        }
    }

    private bool IsHeldHog(SimProcess process) =>
        IsHog(process) && process.HeldSince != Instant.Never && IsFirm(process);

    private static bool IsHog(SimProcess process) =>
        process.Shape.Shape is RunawayShape.Hog or RunawayShape.Burst;

    private bool IsFirm(SimProcess process) =>
        World.Processes.EnforcerOf(process.Host.Place.Index).LeakPermille == 0;
}
