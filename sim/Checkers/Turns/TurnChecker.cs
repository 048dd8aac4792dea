using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>A rule about who gets cores when. It follows the queues of all datacenters from outside: by the
/// reservations that gates send, and the processes that start.</summary>
public abstract class TurnChecker(string name)
    : Checker(name, CheckerViews.Sent | CheckerViews.Effects | CheckerViews.Samples)
{
    /// <summary>The cluster has formed by then.</summary>
    private protected static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);

    private readonly SortedMap<JobId, QueuedJob> _jobs = [];
    private readonly SortedMap<JobId, QueuedJob> _unstarted = [];
    private readonly SortedKeys<JobId> _ended = [];
    private readonly SortedKeys<JobId> _children = [];
    private readonly SortedMap<string, SortedMap<(WallTime, SlotKey), SlotStay>> _queues = [];
    private readonly SortedMap<string, List<SimProcess>> _processes = [];

    /// <summary>Open jobs of which nothing has started.</summary>
    private protected IEnumerable<QueuedJob> Unstarted => _unstarted.Values;

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        // A job with before steps asks for its cores only after them.
        if (request is ClientRequest.SubmitJob { Spec.Before: null } submit
            && response is ClientResponse.Accepted accepted)
            Learn(accepted.Job, submit.Spec, host);
        // A gate may crash before it tells that a job has ended.
        if (response is ClientResponse.Status { Job: { IsTerminal: true } status }) End(status.Id);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (_children.Count > 0 && host.Node is GateNode gate) EndChildren(gate);
        if (message is not Message.ReserveSlot reserve) return;
        // Its job has had its turn; whole-again judges how long it waits.
        if (reserve.Spec.Workflows[0].LoadPart is { HasMoved: true }) return;
        if (reserve.Spec.Workflows[0].IsOnce) _children.Add(reserve.Slot.Job);
        var job = Learn(reserve.Slot.Job, reserve.Spec, host);
        var before = job.Slots[reserve.Slot.Slot];
        if (job.IsEnded || before?.Key.Epoch >= reserve.Slot.Epoch) return;
        if (job.Slots.All(slot => slot is null)) job.Submitted = reserve.Submitted ?? job.Submitted;
        if (before is not null) Leave(before);
        var stay = new SlotStay(job, reserve.Slot, World.HostOf(to.Name).Place.Datacenter, World.Now, before);
        job.Slots[stay.Key.Slot] = stay;
        _queues.TryAdd(stay.Datacenter, []);
        _queues[stay.Datacenter].Add((job.Submitted, stay.Key), stay);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }) End(ended.Job);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        _processes.TryAdd(process.Host.Place.Datacenter, []);
        _processes[process.Host.Place.Datacenter].Add(process);
        if (!_jobs.TryGetValue(process.Attempt.Slot.Job, out var job)) return;
        job.IsStarted = true;
        _unstarted.Remove(job.Id);
        if (StayOf(process) is not { IsWaiting: true } stay) return;
        stay.IsStarted = true;
        Leave(stay);
        OnSlotStarted(stay);
    }

    /// <summary>Whether a faulty node has disturbed the queues since then.</summary>
    /// <param name="harm">What else excuses the rule.</param>
    private protected bool IsDisturbed(
        JobId job, Harm harm, Instant from, Scope scope, Instant? until = null) =>
        Excuses(job, IsHit(Harm.Failures | harm, from, scope, until) || HasOlderBuild(from));

    /// <summary>All that have ever started there.</summary>
    private protected List<SimProcess> ProcessesIn(string datacenter) =>
        _processes.GetValueOrDefault(datacenter) ?? [];

    /// <summary>The first process of a slot started.</summary>
    private protected virtual void OnSlotStarted(SlotStay stay)
    {
    }

    /// <summary>The slots that wait in a datacenter, oldest first.</summary>
    private protected IEnumerable<SlotStay> QueueOf(string datacenter) =>
        _queues.TryGetValue(datacenter, out var queue) ? queue.Values : [];

    private protected SlotStay? StayOf(JobId job, int slot) =>
        _jobs.GetValueOrDefault(job)?.Slots.ElementAtOrDefault(slot);

    private protected SlotStay? StayOf(SimProcess process) =>
        StayOf(process.Attempt.Slot.Job, process.Attempt.Slot.Slot);

    /// <summary>Whether the process started with its slot, on the cores that the slot waited for.</summary>
    private protected bool BeginsSlot(SimProcess process) =>
        process is { Workflow.IsFirst: true, Attempt.Attempt: 1 } && StayOf(process) is { } stay
        && process.StartedAt <= stay.LeftAt + Duration.FromMilliseconds(40);

    private QueuedJob Learn(JobId id, JobSpec spec, SimHost host)
    {
        if (_jobs.TryGetValue(id, out var job)) return job;
        job = new QueuedJob(id, spec, host.Clock.WallAt(World.Now), World.Now, World.Plan)
        {
            IsEnded = _ended.Contains(id),
        };
        _jobs.Add(id, job);
        if (!job.IsEnded) _unstarted.Add(id, job);
        return job;
    }

    /// <summary>A job that runs the steps of another one ends silently: it leaves the ledger.</summary>
    private void EndChildren(GateNode gate)
    {
        var applied = _children.Where(id => gate.Ledger.AppliedOp(id.Group) >= id.Op);
        foreach (var id in applied.Where(id => !gate.Ledger.TryGet(id, out _)).ToList())
        {
            _children.Remove(id);
            End(id);
        }
    }

    private void End(JobId id)
    {
        if (!_ended.Add(id) || !_jobs.TryGetValue(id, out var job)) return;
        job.IsEnded = true;
        _unstarted.Remove(id);
        foreach (var stay in job.Slots.OfType<SlotStay>()) Leave(stay);
    }

    private void Leave(SlotStay stay)
    {
        if (_queues[stay.Datacenter].Remove((stay.Job.Submitted, stay.Key))) stay.LeftAt = World.Now;
    }
}
