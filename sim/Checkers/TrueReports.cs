using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker reports its size, and the CPU time and the peak memory that the kernel counted for each
/// workload.</summary>
public sealed class TrueReports() : Checker("true-reports", CheckerViews.Steps | CheckerViews.Sent)
{
    private readonly SortedMap<AttemptKey, (Instant At, long Cpu, long Peak, int Processes)> _used = [];
    private readonly SortedKeys<AttemptKey> _exited = [];

    public override void OnProcessStarted(SimProcess process) =>
        _used[process.Attempt] = (process.Host.LocalNow, 0, 0, 0);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.WorkloadExited exited) _exited.Add(exited.Attempt);
        foreach (var (attempt, reading) in (input as NodeInput.ResourcesSampled)?.Workloads ?? [])
        {
            var (process, used) = (World.Processes.Of(attempt)[^1], _used[attempt]);
            if (_exited.Contains(attempt) || reading.At - used.At < ProcessResourceMonitor.IntervalMin)
                continue;
            var truth = process.Tree.TruthAt(reading.At).Group;
            _used[attempt] = (
                reading.At, truth.CpuNanoseconds / 1_000_000, Math.Max(used.Peak, truth.MemoryBytes),
                reading.Processes.Count);
        }
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (!World.Plan.Options.Worker.Resources.IsEnabled) return;
        if (message is Message.AttemptFinished { Outcome: { State: AttemptState.Completed } end } finished
            && !IsDisturbed(finished.Attempt))
            JudgeResult(finished.Attempt, end.Stats);
        if (message is Message.AttemptProgressed progressed && !IsDisturbed(progressed.Attempt)
            && !IsStopped(progressed.Attempt))
            JudgeProgress(progressed.Attempt, progressed.Stats);
        if (message is Message.WorkerHeartbeat { Resources: { } report })
            Require(report.Cores == host.Place.Cores
                && report.MemoryTotalBytes == ResourceTable.MemoryOf(World.Plan),
                $"{host.Id} reports {report.Cores} cores and {report.MemoryTotalBytes} bytes");
    }

    // A worker needs no other node to measure its workloads.
    private bool IsDisturbed(AttemptKey attempt) => World.Processes.Of(attempt) is not [.., var process]
        || Excuses(attempt.Slot.Job, HasOlderBuild(process.StartedAt)
            || IsHit(Harm.Stalls | Harm.MonotonicClocks, process.StartedAt, Scope.Node(process.Host)));

    // The guard gets no more samples then.
    private bool IsStopped(AttemptKey attempt) => World.Processes.Of(attempt)[^1].IsStopped;

    private void JudgeProgress(AttemptKey attempt, AttemptStats stats)
    {
        var (_, cpu, _, processes) = _used[attempt];
        // The kernel rounds the time of each process down to 10 ms, and that of processes that nobody
        // waited for may be missing.
        Require(Math.Abs((stats.CpuMilliseconds ?? 0) - cpu) <= 100 + (cpu / 10) + (10 * processes),
            $"{attempt} has used {cpu} ms; its progress says {stats.CpuMilliseconds} ms");
    }

    private void JudgeResult(AttemptKey attempt, AttemptStats stats)
    {
        var cpu = World.Processes.Of(attempt)[^1].Tree.Family.CpuNanoseconds / 1_000_000;
        var peak = _used[attempt].Peak;
        Require(stats.CpuMilliseconds == cpu && (stats.PeakMemoryBytes ?? 0) == peak,
            $"{attempt} used {cpu} ms and {peak} bytes; its result says {stats.CpuMilliseconds} ms and "
            + $"{stats.PeakMemoryBytes} bytes");
    }
}
