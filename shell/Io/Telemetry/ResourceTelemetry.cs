using System.Diagnostics;
using System.Diagnostics.Metrics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>Turns events of resources into log lines and numbers (AD-41).</summary>
/// <remarks>Attempts are in log lines only: as labels they would make series without bound.</remarks>
internal sealed class ResourceTelemetry(Meter meter, ILogger logger)
{
    private readonly Counter<long> _levels = meter.CreateCounter<long>(
        "hyperscale.resource.guard.level.changes", null,
        "Changes of a guard's level, by resource and new level");

    private readonly Counter<long> _throttles = meter.CreateCounter<long>(
        "hyperscale.resource.guard.throttles", null, "Times that a guard throttled a workload");

    private readonly Counter<long> _rampsHeld = meter.CreateCounter<long>(
        "hyperscale.resource.guard.ramps.held", null,
        "Times that a guard stopped a load generator from adding users");

    private readonly Counter<long> _kills = meter.CreateCounter<long>(
        "hyperscale.resource.guard.kills", null,
        "Workloads killed by their guard, by the resource they overused");

    private readonly Counter<long> _processes = meter.CreateCounter<long>(
        "hyperscale.resource.guard.processes.killed", null, "Processes killed by guards");

    private readonly Gauge<double> _cpu = meter.CreateGauge<double>(
        "hyperscale.worker.cpu.percent", null, "CPU use of a worker and its workloads; 100 is one core");

    private readonly Gauge<double> _memory = meter.CreateGauge<double>(
        "hyperscale.worker.memory.bytes", null, "Memory in use on the worker's machine");

    private readonly Gauge<double> _cpuPressure = meter.CreateGauge<double>(
        "hyperscale.worker.cpu.pressure", null, "Share of the worker's cores that is in use, 0 to 1");

    private readonly Gauge<double> _memoryPressure = meter.CreateGauge<double>(
        "hyperscale.worker.memory.pressure", null, "Share of the machine's memory that is in use, 0 to 1");

    private readonly Gauge<long> _workloadProcesses = meter.CreateGauge<long>(
        "hyperscale.worker.processes", null, "Processes of a worker's workloads");

    private readonly Gauge<int> _overBudget = meter.CreateGauge<int>(
        "hyperscale.worker.over.budget", null,
        "1 if the worker takes no new work because it is overloaded, else 0");

    private readonly Gauge<int> _enforcer = meter.CreateGauge<int>(
        "hyperscale.worker.enforcer", null, "Always 1; the label says how the worker limits workloads");

    public void Begin(KeyValuePair<string, object?> worker)
    {
        foreach (var counter in (Counter<long>[])[_throttles, _rampsHeld, _processes]) counter.Add(0, worker);
        foreach (var violation in Enum.GetValues<GuardDimension>())
            _kills.Add(0, worker, new("violation", ResourceKill.NameOf(violation)));
    }

    public void On(NodeId node, TelemetryEvent telemetry)
    {
        var label = new KeyValuePair<string, object?>("node", node.Name);
        switch (telemetry)
        {
            case TelemetryEvent.GuardLevelChanged changed:
                OnLevel(node, changed);
                break;
            case TelemetryEvent.WorkloadThrottled throttled:
                NodeLog.WorkloadThrottled(logger, node, throttled.Attempt, OrderOf(throttled.Order));
                if (throttled.Order is not null) _throttles.Add(1, label);
                break;
            case TelemetryEvent.RampHeld held:
                NodeLog.RampHeld(
                    logger, node, held.Attempt, held.IsHeld ? "starts no more" : "continues to start");
                if (held.IsHeld) _rampsHeld.Add(1, label);
                break;
            case TelemetryEvent.ResourceKilled killed:
                NodeLog.ResourceKill(logger, node, killed.Attempt, killed.Workflow, killed.Kill.Message);
                _kills.Add(1, label, new("violation", ResourceKill.NameOf(killed.Kill.Violation)));
                _processes.Add(killed.Kill.ProcessesKilled, label);
                break;
            case TelemetryEvent.ResourcesReported reported:
                OnReported(label, reported);
                break;
            case TelemetryEvent.WorkerOverBudget over:
                if (over.Reason is { } reason) NodeLog.WorkerOverBudget(logger, node, reason);
                else NodeLog.WorkerWithinBudget(logger, node);
                break;
            case TelemetryEvent.DatacenterPressed pressed:
                NodeLog.DatacenterPressed(
                    logger, node, pressed.Datacenter,
                    pressed.IsPressed ? "under high" : "no longer under high", pressed.CpuPressure,
                    pressed.MemoryPressure);
                break;
            case TelemetryEvent.MemberPressed member:
                NodeLog.MemberPressed(
                    logger, node, member.Member, member.IsPressed ? "under high" : "no longer under high",
                    member.CpuPermille, member.MemoryPermille);
                break;
            default:
                throw new UnreachableException($"unhandled {telemetry}");
        }
    }

    private void OnLevel(NodeId node, TelemetryEvent.GuardLevelChanged changed)
    {
        var (dimension, level) =
            (ResourceKill.NameOf(changed.Dimension), ResourceKill.NameOf(changed.To));
        var metrics = changed.Metrics;
        if (changed.To > changed.From)
        {
            NodeLog.GuardLevelReached(
                logger, node, changed.Attempt, level, dimension, metrics.CpuPercent,
                metrics.MemoryBytes / 1048576, metrics.FileDescriptorCount);
        }
        else NodeLog.GuardLevelLeft(logger, node, changed.Attempt, level, dimension);

        _levels.Add(1, new("node", node.Name), new("dimension", dimension), new("level", level));
    }

    private void OnReported(
        KeyValuePair<string, object?> label, TelemetryEvent.ResourcesReported reported)
    {
        var report = reported.Report;
        _cpu.Record(report.Total.CpuPercent, label);
        _memory.Record(report.Total.MemoryBytes, label);
        _cpuPressure.Record(report.CpuPressure, label);
        _memoryPressure.Record(report.MemoryPressure, label);
        _workloadProcesses.Record(reported.Processes, label);
        _overBudget.Record(report.OverBudget is null ? 0 : 1, label);
        if (reported.Enforcer.Length > 0)
            _enforcer.Record(1, label, new("enforcer", reported.Enforcer));
    }

    private static string OrderOf(ThrottleOrder? order) => order is { } given
        ? $"is throttled to {given.CpuPercent}% of a core, or to run {given.RunPermille / 10}% of the time"
        : "is no longer throttled";
}
