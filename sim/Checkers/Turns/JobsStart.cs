using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>In a healthy cluster, no job and no ready workflow waits for 5 seconds beside idle cores that it
/// may use. Only started jobs and the first waiting ones book cores, and a job that ends before they are
/// needed may use those too.</summary>
/// <remarks>Counts the cores that machines really use, whatever managers and gates assume. The same cores
/// must stay idle for the whole time, so it does not matter who else could have had them.</remarks>
public sealed partial class JobsStart() : TurnChecker("jobs-start")
{
    /// <summary>How long a job may wait although cores are free.</summary>
    public static readonly Duration StartWithin = Duration.FromSeconds(5);

    private static readonly Duration LookEvery = Duration.FromMilliseconds(500);

    // By worker: the cores that were in use just before each recent end of a process.
    private readonly SortedMap<int, List<(Instant At, int Cores)>> _peaks = [];
    private readonly List<SlotStay> _started = [];

    // Retries that their managers have granted, and that have not started.
    private readonly SortedKeys<AttemptKey> _granted = [];
    private readonly CrowdedSlots _crowded = new();

    // A job rather waits than go where a gate has found its work doing worse (AD-42).
    private readonly HashSet<(NodeId Gate, string Datacenter, string Target)> _blamed = [];
    private SortedMap<(JobId Job, string Datacenter, int Workflow), Instant> _hasRoomSince = [];
    private Instant _lookedAt = Instant.Zero;

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        base.OnEffect(host, effect);
        if (effect is not NodeEffect.Emit { Event: var told }) return;
        if (told is TelemetryEvent.RetryGranted granted) _granted.Add(granted.Attempt);
        if (told is TelemetryEvent.AttemptStarted started) _granted.Remove(started.Attempt);
        if (told is TelemetryEvent.SlotRefused refused) _crowded.OnRefused(refused, World);
        if (told is TelemetryEvent.TargetJudged(var datacenter, var target, var isSlow))
        {
            if (isSlow) _blamed.Add((host.Id, datacenter, target));
            else _blamed.Remove((host.Id, datacenter, target));
        }

        if (told is not TelemetryEvent.SlotEnded ended) return;
        foreach (var retry in _granted.Where(one => one.Slot == ended.Slot).ToList()) _granted.Remove(retry);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        _peaks.TryAdd(process.Host.Place.Index, []);
        var peaks = _peaks[process.Host.Place.Index];
        peaks.RemoveAll(peak => World.Now - peak.At > StartWithin);
        peaks.Add((World.Now, UsedOn(process.Host)));
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        // A quiet world has too few samples.
        OnSample();
    }

    public override void OnSample()
    {
        if (World.Now < _lookedAt + LookEvery || World.Now < Formed) return;
        _lookedAt = World.Now;
        // An earlier release has other rules.
        var isOlder = HasOlderBuild(World.Now);
        var hasExcuse = isOlder || IsHit(Harm.Failures, World.Now, Scope.Cluster);
        // A younger job cannot have waited for too long.
        foreach (var job in Unstarted.Where(job => World.Now - job.SeenAt > StartWithin))
            Excuses(job.Id, hasExcuse);
        List<QueuedJob> waiting = hasExcuse ? [] : [.. Unstarted];
        if (isOlder || IsHit(Harm.Failures, World.Now, Scope.Gates)) _hasRoomSince = [];
        else Look(waiting);
    }

    private protected override void OnSlotStarted(SlotStay stay) => _started.Add(stay);

    private void Look(List<QueuedJob> waiting)
    {
        _started.RemoveAll(stay => stay.Job.IsEnded);
        var ready = _started.SelectMany(stay => ReadyOf(stay).Select(one => (stay.Datacenter, one))).ToList();
        var before = _hasRoomSince;
        _hasRoomSince = [];
        if (ready.Count + waiting.Count == 0) return;
        Judged++;
        var cores = World.Plan.Topology.Datacenters.ToDictionary(one => one.Name, one => CoresOf(one.Name));
        foreach (var job in waiting.Where(job => !HasForbiddenCommand(job.Spec.Name)))
        {
            var waiter = new Waiter(job, job.Needs);
            if (RoomFor(waiter, name => cores[name].Now) is null || !IsDue((job.Id, "", 0))) continue;
            if (RoomFor(waiter, name => cores[name].Lasting) is not { } places) continue;
            throw Broken($"{job}, submitted at {job.SeenAt}, has not started; since "
                + $"{before[(job.Id, "", 0)]} its first workflows fit on free cores in "
                + string.Join(", ", places));
        }

        foreach (var (datacenter, waiter) in ready.Where(its => WaitsOnlyForCores(its.one, its.Datacenter)))
        {
            var key = (waiter.Job.Id, datacenter, waiter.Workflow!.Value);
            if (!cores[datacenter].Now.HasRoomFor(waiter, isHere: true) || !IsDue(key)) continue;
            Require(!cores[datacenter].Lasting.HasRoomFor(waiter, isHere: true),
                $"workflow {waiter.Workflow} of {waiter.Job} is ready and has not started; since "
                + $"{before[key]} it fits on free cores in {datacenter}");
        }

        bool IsDue((JobId Job, string, int) key)
        {
            _hasRoomSince.Add(key, before.GetValueOrDefault(key, World.Now));
            return World.Now - _hasRoomSince[key] > StartWithin && !IsOver(key.Job);
        }
    }

    /// <summary>After a fault, a workflow may also wait for a gate.</summary>
    private bool WaitsOnlyForCores(Waiter waiter, string datacenter) => waiter.IsGranted
        ? !Excuses(
            waiter.Job.Id, IsHit(Harm.Failures, waiter.Job.SeenAt, Scope.WayTo(datacenter)))
        : !waiter.HasFailed && !IsDisturbed(
            waiter.Job.Id, Harm.Workloads | Harm.Settings, waiter.Job.SeenAt, Scope.WayTo(datacenter));

    /// <summary>The datacenters in which the whole job would start at once; null if there are too
    /// few.</summary>
    private List<string>? RoomFor(Waiter waiter, Func<string, IdleCores> coresOf)
    {
        var job = waiter.Job;
        var homes = job.Slots
            .Select(stay => stay is null || _crowded.Contains(stay.Key) ? null : stay.Datacenter).ToList();
        var room = job.Places.Where(name => coresOf(name).HasRoomFor(waiter, homes.Contains(name))
            && (homes.Contains(name) || !KeepsOut(name, job))).ToList();
        if (room.Count < homes.Count) return null;
        var others = room.Where(name => !homes.Contains(name)).ToList();
        foreach (var home in homes.Where(home => home is null || !room.Contains(home)))
        {
            // A slot that no datacenter has taken goes anywhere.
            var isPlaced = home is not null && job.Places.Contains(home);
            if (others.Find(to => !isPlaced || job.MustMove(home!, to)) is not { } other) return null;
            others.Remove(other);
        }

        return room;
    }

    private bool KeepsOut(string datacenter, QueuedJob job) =>
        _crowded.KeepsOut(job.Id, datacenter, World.Now) || Shuns(job, datacenter);

    // The event does not say which works the finding applies to.
    private bool Shuns(QueuedJob job, string datacenter) =>
        !job.Spec.Datacenters.Preferred.Contains(datacenter)
        && _blamed.Any(one => one.Datacenter == datacenter
            && (job.Spec.Workflows.Any(workflow => workflow.Kind != WorkflowKind.Http)
                || WorkflowRequests.ListTargets(job.Spec.AllWorkflows).Contains(one.Target)));

    /// <summary>The cores that are idle now, and those that were idle for all of
    /// <see cref="StartWithin"/>.</summary>
    private (IdleCores Now, IdleCores Lasting) CoresOf(string datacenter)
    {
        var workers = WorkersOf(datacenter);
        var firsts = FirstSlotsOf(datacenter);
        List<Waiter> later = [.. _started.Where(stay => stay.Datacenter == datacenter).SelectMany(LaterOf)];
        List<QueuedJob> shared =
            [.. QueueOf(datacenter).Select(stay => stay.Job).Where(job => job.HasSeveralSlots)];
        return (Beside(UsedOn), Beside(PeakOn));

        IdleCores Beside(Func<SimHost, int> used) => new(
            SizesOf(workers), [.. workers.Select(one => MayRefuse(one) ? 0 : one.Place.Cores - used(one))],
            firsts, later, shared, World.Now);

        // The manager may as well count on it, and keep cores for a waiter that needs it.
        bool MayRefuse(SimHost worker) => World.Processes.GetStrain(worker).WasNearLimit(World.Now);
    }

    private List<SimHost> WorkersOf(string datacenter) =>
    [
        .. World.Hosts.Where(host => host.Place.Role == NodeRole.Worker && host.Place.Datacenter == datacenter
            && host.IsRunning && !World.Processes.GetStrain(host).StaysBeyondLimit),
    ];

    private static int[] SizesOf(List<SimHost> workers) => [.. workers.Select(host => host.Place.Cores)];

    private int UsedOn(SimHost worker) =>
        World.Processes.RunningOn(worker.Place.Index).Sum(one => one.Workflow.Cores);

    private int PeakOn(SimHost worker) => (_peaks.GetValueOrDefault(worker.Place.Index) ?? [])
        .Where(peak => World.Now - peak.At <= StartWithin).Select(peak => peak.Cores)
        .Append(UsedOn(worker)).Max();
}
