using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A result tells the CPU time and the peak memory that the kernel counted. Unless a fault hits it,
/// a datacenter reports the sums of what its workers report.</summary>
public sealed class TrueReports() : Checker("true-reports", CheckerViews.Steps | CheckerViews.Sent)
{
    // Time for a worker's report to reach the gates through any manager.
    private static readonly Duration Spreading = Duration.FromSeconds(10);

    private readonly SortedMap<AttemptKey, (Instant At, long Cpu, long Peak, int Processes)> _used = [];
    private readonly SortedKeys<AttemptKey> _exited = [];
    private readonly SortedMap<NodeId, Queue<(Instant At, ResourceUsage Used)>> _reports = [];

    public override void OnEnded(SimHost host, CrashExtent extent) => _reports.Remove(host.Id);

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
        if (message is Message.WorkerHeartbeat { Resources: { } report } && !IsDisturbed(host, World.Now))
            Note(host, report);
        if (message is Message.ManagerHeartbeat { IsPrimary: true } beat && to == World.Topology.Gates[0]
            && !IsDisturbed(host, World.Now + (Duration.Zero - Spreading)))
            Judge(host, beat.Resources);
    }

    private bool IsDisturbed(SimHost host, Instant from) => ExcusesNodes(
        IsHit(Harm.Failures, from, Scope.Inside(host.Place.Datacenter)) || HasOlderBuild(from));

    // A worker needs no other node to measure its workloads.
    private bool IsDisturbed(AttemptKey attempt) => World.Processes.Of(attempt) is not [.., var process]
        || Excuses(attempt.Slot.Job, HasOlderBuild(process.StartedAt)
            || IsHit(Harm.Failures | Harm.MonotonicClocks, process.StartedAt, Scope.Node(process.Host)));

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

    private void Note(SimHost worker, WorkerResourceReport report)
    {
        Require(report.Cores == worker.Place.Cores
            && report.MemoryTotalBytes == ResourceTable.MemoryOf(World.Plan),
            $"{worker.Id} reports {report.Cores} cores and {report.MemoryTotalBytes} bytes");
        _reports.TryAdd(worker.Id, []);
        var recent = _reports[worker.Id];
        recent.Enqueue((World.Now, report.Total));
        while (World.Now - recent.Peek().At > Spreading) recent.Dequeue();
    }

    private void Judge(SimHost manager, ClusterResources? told)
    {
        var workers = World.Places
            .Where(place => place.Role == NodeRole.Worker && place.Datacenter == manager.Place.Datacenter)
            .ToList();
        var isKnown = workers.TrueForAll(worker =>
            _reports.GetValueOrDefault(worker.Id) is { } recent
                && World.Now - recent.Peek().At > Spreading / 2);
        if (!isKnown) return;
        Require(told?.Workers == workers.Count && told.Cores == workers.Sum(worker => worker.Cores)
            && told.MemoryTotalBytes == workers.Count * ResourceTable.MemoryOf(World.Plan),
            $"{manager.Id} tells of {told?.Workers} workers with {told?.Cores} cores");
        IsSum("CPU", used => used.CpuPercent, slack: 1);
        IsSum("memory", used => used.MemoryBytes, slack: 1 << 20);
        IsSum("the variance of CPU", used => used.CpuDeviation * used.CpuDeviation, slack: 10);

        void IsSum(string what, Func<ResourceUsage, double> of, double slack)
        {
            var least = workers.Sum(worker => _reports[worker.Id].Min(report => of(report.Used)));
            var most = workers.Sum(worker => _reports[worker.Id].Max(report => of(report.Used)));
            Require(of(told!.Used) >= (least * 0.99) - slack && of(told.Used) <= (most * 1.01) + slack,
                $"{manager.Id} tells {of(told!.Used):F0} for {what}; its workers told {least:F0} to "
                + $"{most:F0}");
        }
    }
}
