using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The machines of all workers, with the measurements of their hosts.</summary>
/// <remarks>A host measures while anything runs there, or while its worker takes no work. Some measurements
/// are lost. Others arrive late, perhaps after newer ones.</remarks>
public sealed class ResourceTable
{
    /// <summary>Memory of a worker's machine, unless the plan gives it less.</summary>
    public const long MachineBytes = 40L * 1024 * 1024 * 1024;

    /// <summary>Limit for the processes of a machine. It is low, so that ids are reused.</summary>
    public const int ProcessesMax = 300;

    private const long IdleBytes = 2L * 1024 * 1024 * 1024;

    // Starts the workload's command and adopts its orphans.
    private static readonly string[] AllTools =
        [.. Enum.GetValues<LoadTool>().Select(tool => ToolRules.Of(tool).Name)];

    private static readonly ProcessProgram Supervisor =
        new(0, MemoryCurve.Flat(8 << 20), 6) { IsSubreaper = true };

    private readonly World _world;
    private readonly SimMachine[] _machines;
    private readonly SimEnforcer[] _enforcers;
    private readonly SmallMachine?[] _small;
    private readonly bool[] _isLooking;
    private readonly MachineStrain[] _strains;
    private readonly long[] _looks;
    private readonly long[] _adopted;

    public ResourceTable(World world)
    {
        _world = world;
        _machines = [.. world.Places.Select(_ => new SimMachine(ProcessesMax))];
        _enforcers = [.. world.Places.Select(place => new SimEnforcer(
            _machines[place.Index], KindOf(place), () => world.Now,
            Rng.Stream(world.Plan.Seed, "kills", place.Id.Name)))];
        _small = [.. _machines.Select((machine, place) => MemoryOf(world.Plan) < MachineBytes
            ? new SmallMachine(world, machine, place, MemoryOf(world.Plan))
            : null)];
        _isLooking = new bool[world.Places.Count];
        _strains = [.. world.Places.Select(_ => new MachineStrain())];
        _looks = new long[world.Places.Count];
        _adopted = new long[world.Places.Count];
    }

    /// <summary>The memory of each worker.</summary>
    public static long MemoryOf(Plan plan) => MemoryOf(plan.Options);

    public static long MemoryOf(PlanOptions options) =>
        options.Worker.MemoryBytes is > 0 and var bytes ? bytes : MachineBytes;

    /// <summary>Null for a large machine, which swaps and never runs out.</summary>
    public SmallMachine? SmallMachineOf(int place) => _small[place];

    internal ResourceLimits LimitsOf(WorkflowSpec workflow, SimHost worker)
    {
        var memory = MemoryOf(_world.Plan);
        var budget = WorkflowLimits.Of(workflow, memory / worker.Place.Cores);
        return ResourceConfig.Fit(budget, memory);
    }

    public EnforcerKind KindOf(int place) => _enforcers[place].Kind;

    /// <summary>Whether the kernel kills a workload at its memory limit: on half of the hosts with control
    /// groups. Workers of earlier releases may not know such an end.</summary>
    internal bool HasKernelLimits(SimHost host) => !KindOf(host.Place.Index).ReadsProcesses
        && !host.IsOtherBuild && Rng.Draw(_world.Plan.Seed, "kernel limits", host.Id.Name) % 2 == 0;

    /// <summary>Used memory of a worker's machine.</summary>
    public long UsedOn(int place) => _small[place]?.Room.UsedBytes ?? Math.Min(
        MachineBytes, IdleBytes + _machines[place].Entries.Sum(entry => entry.MemoryBytes));

    internal SimHeldTree Start(SimHost host, ResourceShape shape, WorkflowSpec workflow, bool isStubborn)
    {
        var program = shape.ProgramFor(LimitsOf(workflow, host));
        if (isStubborn) program = program.Deaf();
        var isCommand = workflow.Kind != WorkflowKind.Http;
        var place = host.Place.Index;
        var family = _machines[place].Start(
            isCommand ? Supervisor with { Births = [new Birth(Duration.Zero, program)] } : program,
            _world.Now);
        return _enforcers[place].Hold(family!.Root.Id, holdsRoot: !isCommand);
    }

    internal void OnStarted(SimProcess process)
    {
        if (process.Shape.Shape != RunawayShape.None)
        {
            _world.Coverage.Fired(FaultFamily.Runaway);
            _world.Coverage.Sometimes(Probe.WorkloadRanAway);
        }

        LookLater(process.Host);
    }

    internal void OnWorkerEnded(SimHost host) => _machines[host.Place.Index].Clear();

    /// <summary>Sends a signal to a whole tree. A supervisor at its root ends after the others.</summary>
    internal void Signal(SimProcess process, WorkloadSignal signal)
    {
        var (machine, family) = (_machines[process.Host.Place.Index], process.Tree.Family);
        machine.AdvanceTo(_world.Now);
        if (signal == WorkloadSignal.Kill)
        {
            var missed = process.Tree.Missed;
            process.Tree.Kill();
            machine.End(family.Root);
            if (process.Tree.Missed > missed) _world.Coverage.Sometimes(Probe.ProcessMissedByKill);
            return;
        }

        foreach (var entry in family.Living.Where(entry => !entry.Program.IsSubreaper).ToList())
            machine.Terminate(entry);
        if (family.Living is [{ Program.IsSubreaper: true }]) machine.End(family.Root);
    }

    /// <summary>The resource use of a load generator grows with its users.</summary>
    internal void HoldRamp(SimProcess process, bool isHeld)
    {
        _machines[process.Host.Place.Index].AdvanceTo(_world.Now);
        process.Tree.Family.IsRampHeld = isHeld;
    }

    internal MachineStrain GetStrain(SimHost worker) => _strains[worker.Place.Index];

    internal void OnLookDue(SimHost host, int life)
    {
        _isLooking[host.Place.Index] = false;
        if (!host.IsRunning || host.Life != life) return;
        Look(host);
        // Updating the table may have ended all workloads.
        var isClosed = host.Node is WorkerNode { OverBudget: not null };
        if (_world.Processes.RunningOn(host.Place.Index).Count > 0 || isClosed) LookLater(host);
    }

    private EnforcerKind KindOf(NodePlace place)
    {
        var rng = Rng.Stream(_world.Plan.Seed, "enforcer", place.Id.Name);
        var options = _world.Plan.Options.Workload;
        return new EnforcerKind(
            ReadsProcesses: rng.Chance(options.ProcessReadingPerThousand, 1000),
            Pauses: rng.Chance(options.PausePerThousand, 1000),
            LeakPermille: rng.Chance(options.LooseThrottlePerThousand, 1000) ? rng.Pick([400, 700, 1000]) : 0,
            options.MissedKillPerThousand);
    }

    internal void LookLater(SimHost host)
    {
        if (_isLooking[host.Place.Index]) return;
        _isLooking[host.Place.Index] = true;
        _world.Scheduler.After(
            _world.Plan.Options.Worker.Resources.SampleInterval, new LookDue(this, host, host.Life));
    }

    private void Look(SimHost host)
    {
        var place = host.Place.Index;
        _machines[place].AdvanceTo(_world.Now);
        Mark(place);
        foreach (var process in _world.Processes.RunningOn(place).ToList())
        {
            if (!process.IsDone && process.Tree.Family.MemoryBytes > process.MemoryLimit)
                _world.Processes.KillAtLimit(process);
        }

        _enforcers[place].Refresh();
        GetStrain(host).Note(
            _world.Now, _world.Processes.RunningOn(place), host.Place.Cores,
            (double)UsedOn(place) / MemoryOf(_world.Plan));
        var options = _world.Plan.Options;
        var rng = Rng.Stream(_world.Plan.Seed, "lost sample", host.Id.Name, (ulong)_looks[place]++);
        if (rng.Chance(options.Workload.LostSamplePerThousand, 1000))
        {
            _world.Coverage.Sometimes(Probe.SampleLost);
            return;
        }

        var sampled = Sample(host);
        if (!rng.Chance(options.Workload.LateSamplePerThousand, 1000))
        {
            host.Post(sampled);
            return;
        }

        _world.Coverage.Sometimes(Probe.SampleLate);
        var late = rng.Between(Duration.Zero, options.Worker.Resources.SampleInterval * 2);
        _world.Scheduler.After(late, new SampleDue(host, host.Life, sampled));
    }

    private NodeInput.ResourcesSampled Sample(SimHost host)
    {
        var workloads = new List<WorkloadReading>();
        foreach (var process in _world.Processes.RunningOn(host.Place.Index))
        {
            if (process.Life == host.Life && process.Tree.Read(host.LocalNow) is { } reading)
                workloads.Add(new WorkloadReading(process.Attempt, reading));
        }

        var machine = new NodeReading(host.LocalNow, 0, UsedOn(host.Place.Index), MemoryOf(_world.Plan));
        return new NodeInput.ResourcesSampled(workloads, host.Has(Defect.Unreadable) ? null : machine)
        {
            Enforcer = _enforcers[host.Place.Index].Name,
            Certificate = SimCertificates.Of(_world, host).Report,
            MissingTools = host.Has(Defect.NoProgram) ? AllTools : [],
        };
    }

    private void Mark(int place)
    {
        var machine = _machines[place];
        if (machine.Adopted > _adopted[place]) _world.Coverage.Sometimes(Probe.OrphanAdopted);
        if (machine.Entries.Any(entry => entry.IsZombie)) _world.Coverage.Sometimes(Probe.ZombieSeen);
        _adopted[place] = machine.Adopted;
    }
}

internal sealed class LookDue(ResourceTable table, SimHost host, int life) : SimEvent(host.Place.Index)
{
    public override ulong Identity => ((ulong)(Lane + 1) << 32) | (uint)life;

    public override void Fire() => table.OnLookDue(host, life);

    public override string ToString() => "looks at what runs";
}

/// <summary>A late measurement reaches the node.</summary>
internal sealed class SampleDue(SimHost host, int life, NodeInput.ResourcesSampled sampled)
    : SimEvent(host.Place.Index)
{
    public override ulong Identity => (1UL << 56) | ((ulong)(Lane + 1) << 32) | (uint)life;

    public override void Fire()
    {
        if (host.Life == life) host.Post(sampled);
    }

    public override string ToString() => "hears late of what ran";
}
