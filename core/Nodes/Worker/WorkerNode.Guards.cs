using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <content>The guards of running attempts, and the worker's own budget.</content>
public sealed partial class WorkerNode
{
    private readonly WorkerBudget _budget;
    private readonly Outbox<GuardEffect> _fromGuard = new();

    // How the host throttles workloads.
    private string _enforcer = "";

    // The last reported reason.
    private string? _toldOver;

    /// <summary>Why the worker takes no work; null when it does.</summary>
    public string? OverBudget => _budget.OverBudget;

    private ResourceGuard? GuardOf(WorkflowSpec workflow) => _config.Resources.IsEnabled
        ? new ResourceGuard(ResourceBudget.LimitsOf(workflow.Budget), _config.Resources, _now,
            generatesLoad: workflow.Kind == WorkflowKind.Http)
        : null;

    private long? MemoryLimitOf(WorkflowSpec workflow) => _config.Resources.IsEnabled
        ? _config.Resources.MemoryLimitOf(ResourceBudget.LimitsOf(workflow.Budget))
        : null;

    private NodeVerdict OnResourcesSampled(NodeInput.ResourcesSampled sampled)
    {
        if (!_config.Resources.IsEnabled) return NodeVerdict.Misdirected;
        _enforcer = sampled.Enforcer;
        foreach (var (attempt, reading) in sampled.Workloads)
        {
            // It ended since the measurement, or is stopping for another reason.
            if (!_running.TryGetValue(attempt, out var workload)) continue;
            if (workload.Cause is null or StopCause.Guarded)
                Show(attempt, workload, new GuardInput.Sampled(reading, _budget.MemoryTotalBytes));
        }

        // If the machine could not be read, the worker's budget stays as it was.
        if (sampled.Node is not { } node) return NodeVerdict.Accepted;
        if (!_budget.Observe(node, WorkloadsUse())) return NodeVerdict.Stale;
        Emit(new TelemetryEvent.ResourcesReported(
            ReportNow()!, _running.Values.Sum(workload => workload.Guard?.Metrics.ProcessCount ?? 0),
            _enforcer));
        if ((_budget.OverBudget is null) == (_toldOver is null)) return NodeVerdict.Accepted;
        _toldOver = _budget.OverBudget;
        Emit(new TelemetryEvent.WorkerOverBudget(_toldOver));
        // Tell managers at once, so that they place no more work here.
        if (_toldOver is not null) Heartbeat();
        return NodeVerdict.Accepted;
    }

    private void Show(AttemptKey attempt, Workload workload, GuardInput input)
    {
        _fromGuard.Clear();
        workload.Guard!.Step(input, _now, _fromGuard);
        foreach (var effect in _fromGuard) Route(attempt, workload, effect);
    }

    private void ShowEnd(AttemptKey attempt, Workload workload, TreeEnd? end)
    {
        // It was already stopping for another reason.
        if (workload.Cause is not (null or StopCause.Guarded) && end is { } known)
            end = known with { KilledAtLimit = 0 };
        Show(attempt, workload, new GuardInput.Exited(end));
        if (workload.Guard!.Evidence is not null) workload.Cause ??= StopCause.Guarded;
        if (EvidenceOf(workload) is { } kill)
            Emit(new TelemetryEvent.ResourceKilled(attempt, workload.Spec.Name, kill));
    }

    /// <summary>Why a guard killed a workload; null when none did.</summary>
    private ResourceKill? EvidenceOf(Workload workload) => workload.Cause == StopCause.Guarded
        ? workload.Guard!.Evidence! with { Enforcer = _enforcer }
        : null;

    private void Route(AttemptKey attempt, Workload workload, GuardEffect effect)
    {
        switch (effect)
        {
            case GuardEffect.ChangeLevel change:
                Emit(new TelemetryEvent.GuardLevelChanged(
                    attempt, change.Dimension, change.From, change.To, workload.Guard!.Metrics));
                break;
            case GuardEffect.Throttle throttle:
                Throttle(attempt, throttle.Order);
                break;
            case GuardEffect.Resume:
                Throttle(attempt, null);
                break;
            case GuardEffect.HoldRamp hold:
                Emit(new TelemetryEvent.RampHeld(attempt, hold.IsHeld));
                _outbox.Emit(new NodeEffect.HoldRamp(attempt, hold.IsHeld));
                break;
            case GuardEffect.Terminate:
                Stop(attempt, workload, StopCause.Guarded, "");
                _stopAt.Set(attempt, workload.Guard!.NextDeadline);
                break;
            case GuardEffect.Kill:
                _outbox.Emit(new NodeEffect.StopWorkload(attempt, WorkloadSignal.Kill));
                break;
            default:
                throw new UnreachableException($"unrouted {effect}");
        }
    }

    private void Throttle(AttemptKey attempt, ThrottleOrder? order)
    {
        Emit(new TelemetryEvent.WorkloadThrottled(attempt, order));
        _outbox.Emit(new NodeEffect.ThrottleWorkload(attempt, order));
    }

    /// <summary>Cuts the workload's lease short to the guard's kill time, because another worker may get the
    /// same work after that.</summary>
    private void Hasten(AttemptKey attempt, Workload workload)
    {
        if (workload.Cause != StopCause.Guarded) return;
        Show(attempt, workload, new GuardInput.Hasten(_now + _config.StopGrace));
        _stopAt.Set(attempt, workload.Guard!.NextDeadline);
    }

    /// <summary>The results of a workload, with its measured resource use.</summary>
    private static RunStats StatsOf(Workload workload) => workload.Guard is { } guard
        ? workload.Stats with
        {
            CpuMilliseconds = guard.CpuMilliseconds,
            PeakMemoryBytes = guard.PeakMemoryBytes,
        }
        : workload.Stats;

    private ResourceUsage WorkloadsUse() => _running.Values
        .Select(workload => workload.Guard is { } guard ? UsageOf(guard.Metrics) : default)
        .Aggregate(default(ResourceUsage), (sum, usage) => sum.Plus(usage));

    /// <summary>What managers are told; null before the first measurement.</summary>
    private WorkerResourceReport? ReportNow()
    {
        if (!_budget.IsKnown) return null;
        return new WorkerResourceReport(
            _config.Cores, _budget.Usage, _budget.MemoryTotalBytes, _budget.OverBudget);
    }

    private static ResourceUsage UsageOf(in ResourceMetrics metrics) => new(
        metrics.CpuPercent, metrics.CpuUncertainty, metrics.MemoryBytes, metrics.MemoryUncertainty);

    private void CheckGuards()
    {
        _budget.CheckInvariants();
        foreach (var workload in _running.Values)
        {
            workload.Guard?.CheckInvariants();
            // A workload that its guard kills is stopping, for this reason unless an earlier one exists.
            Invariant.Holds(workload.Guard?.Evidence is null || workload.Cause == StopCause.Guarded);
        }
    }
}
