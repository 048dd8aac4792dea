using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>All workloads of the world: what they do, and what they report to their workers.</summary>
public sealed class ProcessTable(World world)
{
    private static readonly Duration TerminateTime = Duration.FromMilliseconds(20);
    private static readonly Duration KillTime = Duration.FromMilliseconds(2);
    private static readonly Duration SweepTime = Duration.FromMilliseconds(10);

    private readonly SortedMap<AttemptKey, List<SimProcess>> _all = [];
    private readonly ResourceTable _resources = new(world);
    private readonly Instant[] _leases = new Instant[world.Places.Count];
    private readonly NodeLooks _looks = new(world);
    private readonly SortedMap<(JobId, string), List<SimProcess>> _ofJobs = [];
    private readonly List<SimProcess>[] _running = [.. world.Places.Select(_ => new List<SimProcess>())];

    /// <summary>Every workload that was started for this attempt.</summary>
    public IReadOnlyList<SimProcess> Of(AttemptKey attempt) =>
        _all.TryGetValue(attempt, out var processes) ? processes : [];

    /// <summary>Every workload that was started for a job in a datacenter.</summary>
    public IReadOnlyList<SimProcess> Of(JobId job, string datacenter) =>
        _ofJobs.TryGetValue((job, datacenter), out var processes) ? processes : [];

    /// <summary>How a worker's host measures and throttles processes.</summary>
    public EnforcerKind EnforcerOf(int place) => _resources.KindOf(place);

    internal MachineStrain GetStrain(SimHost worker) => _resources.GetStrain(worker);

    /// <inheritdoc cref="ResourceTable.SmallMachineOf"/>
    public SmallMachine? SmallMachineOf(int place) => _resources.SmallMachineOf(place);

    /// <summary>The workloads that run on a worker's machine.</summary>
    public IReadOnlyList<SimProcess> RunningOn(int place) => _running[place];

    /// <summary>When a worker's lease ends, by its own clock.</summary>
    internal Instant GetLeaseEnd(SimHost worker) => _leases[worker.Place.Index];

    public int RunningCount => _running.Sum(processes => processes.Count);

    public int StartedCount { get; private set; }

    internal void Start(SimHost host, AttemptKey attempt, WorkflowSpec workflow, long? memoryLimit = null)
    {
        var plan = world.Plan;
        var behaviour = WorkloadBehaviour.Of(
            plan.Seed, attempt, workflow, plan.Options.Workload, world.IsHealed);
        if (behaviour.Fate == WorkloadFate.Completes && host.Strike<PlannedFault.Straggler>() is { } slow)
            behaviour = behaviour with { Length = behaviour.Length * slow.Times };
        if (workflow.Kind != WorkflowKind.Http && host.Has(Defect.NoProgram))
            behaviour = behaviour with { Fate = WorkloadFate.DoesNotStart, Length = KillTime };
        var shape = ShapeOf(plan, attempt, workflow, world.IsHealed);
        var tree = _resources.Start(host, shape, workflow, behaviour.IsStubborn);
        var process = new SimProcess(
            host, host.Life, attempt, workflow, behaviour, shape, tree, world.Targets.Of(workflow),
            world.Now)
        {
            MemoryLimit = _resources.HasKernelLimits(host) ? memoryLimit : null,
            Limits = _resources.LimitsOf(workflow, host),
        };
        if (memoryLimit is { } limit) SmallMachineOf(host.Place.Index)?.Add(process, limit);
        if (!_all.TryGetValue(attempt, out var processes)) _all.Add(attempt, processes = []);
        processes.Add(process);
        var job = (attempt.Slot.Job, host.Place.Datacenter);
        if (!_ofJobs.TryGetValue(job, out var ofJob)) _ofJobs.Add(job, ofJob = []);
        ofJob.Add(process);
        _running[host.Place.Index].Add(process);
        process.Target?.ChangeLoad(behaviour.RequestsPerSecond);
        StartedCount++;
        world.Checks.OnProcessStarted(process);
        MarkStart(process);
        _resources.OnStarted(process);
        Begin(process);
    }

    private void Begin(SimProcess process)
    {
        var (options, behaviour) = (world.Plan.Options.Workload, process.Behaviour);
        var makesLoad = process.Target is not null && behaviour.Fate != WorkloadFate.DoesNotStart;
        if (options.HasLoadMachines && makesLoad && process.Workflow.Tool is null)
        {
            process.Machine = new MachineLoad(world, process);
            world.Scheduler.After(Duration.Zero, new TurnDue(this, process));
        }

        // A load machine knows when it is done.
        var isTimed = process.Machine is null || behaviour.Fate == WorkloadFate.Fails;
        if (isTimed && behaviour.Fate != WorkloadFate.Hangs)
            world.Scheduler.After(behaviour.Length, new ProcessDoneDue(this, process));
        world.Scheduler.After(options.ReportInterval, new ReportDue(this, process));
    }

    internal void Stop(SimHost host, AttemptKey attempt, WorkloadSignal signal)
    {
        if (Find(host, attempt) is not { } process) return;
        process.IsStopped = true;
        var wait = signal == WorkloadSignal.Kill ? KillTime : TerminateTime;
        world.Scheduler.After(wait, new SignalDue(this, process, signal));
    }

    /// <summary>A paused worker reads its samples late, so its host may have stopped measuring when it goes
    /// over its budget.</summary>
    internal void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.RenewLease lease) _leases[host.Place.Index] = lease.Until;
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.WorkerOverBudget { Reason: not null } })
            _resources.LookLater(host);
    }

    internal void Throttle(SimHost host, AttemptKey attempt, ThrottleOrder? order)
    {
        if (Find(host, attempt) is not { } process) return;
        process.HeldSince = order is null ? Instant.Never : Instant.Sooner(process.HeldSince, world.Now);
        process.WasHeld = true;
        process.Tree.Throttle(order);
        // A process that got SIGTERM while it was paused reacts now.
        if (order is null && process.IsStopped)
            world.Scheduler.After(TerminateTime, new SignalDue(this, process, WorkloadSignal.Terminate));
    }

    internal void HoldRamp(SimHost host, AttemptKey attempt, bool isHeld)
    {
        if (Find(host, attempt) is not { } process) return;
        process.WasHeld = true;
        process.IsRampHeld = isHeld;
        _resources.HoldRamp(process, isHeld);
        if (process.Machine is not { } machine) return;
        machine.Hold(isHeld);
        world.Scheduler.After(Duration.Zero, new TurnDue(this, process));
    }

    /// <summary>A node's process has started.</summary>
    internal void OnHostStarted(SimHost host) => _looks.OnStarted(host);

    /// <summary>The worker's process has ended, and its workloads with it.</summary>
    internal void OnWorkerEnded(SimHost host)
    {
        _resources.OnWorkerEnded(host);
        foreach (var process in _running[host.Place.Index])
        {
            process.Tree.Dispose();
            // The target has seen requests that nobody will report.
            TargetTable.Load(process, world.Now);
            process.Target?.ChangeLoad(-process.Behaviour.RequestsPerSecond);
            process.End(world.Now, null, "the worker died");
            world.Checks.OnProcessEnded(process);
        }

        _running[host.Place.Index].Clear();
    }

    internal void OnReportDue(SimProcess process)
    {
        // A worker that is awake stops its workloads sooner.
        if (process is { IsRunning: true, IsDone: false, Host.IsPaused: true }) EndIfOutOfLease(process);
        if (!process.IsRunning) return;
        var stats = Measure(process);
        process.Reports.Add(stats);
        process.Host.Post(
            new NodeInput.WorkloadReported(process.Attempt, stats) { Origins = OriginsOf(process) });
        if (!process.IsRunning) return;
        world.Scheduler.After(world.Plan.Options.Workload.ReportInterval, new ReportDue(this, process));
    }

    internal void OnTurnDue(SimProcess process)
    {
        var machine = process.Machine!;
        if (!process.IsRunning || process.IsDone || machine.NextTurn > world.Now) return;
        if (EndIfOutOfLease(process)) return;
        if (!machine.Turn()) world.Scheduler.At(machine.NextTurn, new TurnDue(this, process));
        // One with iterations may take hours until it counts as hung.
        else if (process.Behaviour.Fate != WorkloadFate.Hangs || process.Workflow.Iterations is not null)
            Finish(process);
    }

    internal void OnDoneDue(SimProcess process)
    {
        if (!process.IsRunning || process.IsDone) return;
        process.IsCutShort = process.Machine is not null;
        Finish(process);
    }

    internal void KillAtLimit(SimProcess process)
    {
        (process.KilledAtLimit, process.IsCutShort) = (process.Tree.Family.Living.Count, true);
        Finish(process);
    }

    internal void Evict(SimProcess process, long bytes)
    {
        world.Coverage.Sometimes(Probe.WorkloadEvicted);
        (process.Eviction, process.IsCutShort) = (new(bytes, process.Tree.Family.Living.Count), true);
        Finish(process);
    }

    /// <summary>A workload knows its worker's lease, and ends by itself after it.</summary>
    private bool EndIfOutOfLease(SimProcess process)
    {
        process.IsOutOfLease = process.Host.LocalNow > _leases[process.Host.Place.Index];
        if (process.IsOutOfLease) Finish(process);
        return process.IsOutOfLease;
    }

    private void Finish(SimProcess process)
    {
        process.IsDone = true;
        OnSignalDue(process, WorkloadSignal.Kill);
    }

    internal void OnSignalDue(SimProcess process, WorkloadSignal signal)
    {
        if (!process.IsRunning) return;
        process.IsCutShort |= signal == WorkloadSignal.Kill && !process.IsDone && process.Machine is not null;
        _resources.Signal(process, signal);
        if (process.Tree.Family.Living.Count == 0) OnEnded(process);
        else if (process.IsDone)
            world.Scheduler.After(SweepTime, new SignalDue(this, process, WorkloadSignal.Kill));
    }

    private SimProcess? Find(SimHost host, AttemptKey attempt) => _running[host.Place.Index]
        .Find(process => process.Attempt == attempt && process.Life == host.Life);

    private void OnEnded(SimProcess process)
    {
        var stats = LastNumbers(process);
        var (exitCode, fault) = EndOf(process, stats);
        process.Target?.ChangeLoad(-process.Behaviour.RequestsPerSecond);
        process.Tree.Dispose();
        process.End(world.Now, exitCode, fault, stats);
        world.Checks.OnProcessEnded(process);
        _running[process.Host.Place.Index].Remove(process);
        var output = process.Workflow.IsOnce && exitCode == 0 ? GivenValue.Encode(process.Extracted) : null;
        var end = new TreeEnd(process.Tree.Family.CpuNanoseconds, process.KilledAtLimit)
        {
            Eviction = process.Eviction,
        };
        process.Host.Post(new NodeInput.WorkloadExited(process.Attempt, exitCode, stats, output, fault)
        {
            Origins = OriginsOf(process),
            IsOutOfLease = process.IsOutOfLease,
            End = process.Behaviour.Fate == WorkloadFate.DoesNotStart ? null : end,
        });
    }

    private static (int? ExitCode, string? Fault) EndOf(SimProcess process, AttemptStats stats) =>
        process switch
        {
            { Behaviour.Fate: WorkloadFate.DoesNotStart } =>
                (process.IsDone ? null : 143, "command not found: run"),
            { KilledAtLimit: > 0 } or { Eviction: not null } or { IsDone: false, IsCutShort: true } =>
                (137, null),
            { IsDone: false } or { IsOutOfLease: true } => (143, null),
            { IsCutShort: true } =>
                (134,
                    $"the workload's process ended without a result (exit code 134): {SimProcess.LastWords}"),
            { Machine: null, Behaviour.Fate: WorkloadFate.Fails } => (SimProcess.Failed, null),
            { Machine: not null, Workflow.IsOnce: true } when stats.Errors > 0 => (1, "a step has failed"),
            _ => (0, null),
        };

    private AttemptStats LastNumbers(SimProcess process)
    {
        if (process.IsCutShort)
        {
            TargetTable.Load(process, world.Now);
            return process.Reports.LastOrDefault(AttemptStats.None);
        }

        process.Machine?.Stop();
        var stats = Measure(process);
        return HasNumbers(process) ? stats with { IsLast = true } : stats;
    }

    private AttemptStats Measure(SimProcess process)
    {
        TargetTable.Load(process, world.Now);
        process.RequestsTold = process.Load.Requests;
        if (!HasNumbers(process)) return AttemptStats.None;
        var stats = process.Machine?.Measure() ?? process.Load.StatsAfter(world.Now - process.StartedAt) with
        {
            Began = process.Host.Clock.WallAt(world.Now) + (process.StartedAt - world.Now),
        };
        process.Measured = stats.Succeeded;
        return stats;
    }

    private static bool HasNumbers(SimProcess process) =>
        process.Target is not null && process.Behaviour.Fate != WorkloadFate.DoesNotStart;

    private static StepOrigin[] OriginsOf(SimProcess process) =>
        WorkflowUrls.FindOrigin(process.Workflow.Tool?.Url) is { } origin ? [new("GET /", origin)] : [];

    /// <summary>The resource use of a workload; depends only on its attempt.</summary>
    public static ResourceShape ShapeOf(Plan plan, AttemptKey attempt, WorkflowSpec workflow, bool isHealed)
    {
        var key = new Fingerprint();
        attempt.AddTo(ref key);
        var rng = Rng.Stream(plan.Seed, "resources", "", key.Value);
        var isRunaway = rng.Chance(plan.Options.Workload.RunawayPerThousand, 1000) && !isHealed;
        return ResourceShape.Of(
            rng, isRunaway, workflow.Cores, plan.Options.Worker.Resources.GracePeriod);
    }

    private void MarkStart(SimProcess process)
    {
        var fate = process.Behaviour.Fate;
        if (fate != WorkloadFate.Completes) world.Coverage.Fired(FaultFamily.Workload);
    }
}
