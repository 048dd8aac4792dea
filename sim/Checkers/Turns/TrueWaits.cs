using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>The wait that a gate expects in a datacenter fits the work on its single workers, and is the one
/// that the job is told a moment later. Spillover goes by it, and <c>route</c> tells it.</summary>
/// <remarks>Only work that the last heartbeat must have shown counts.</remarks>
public sealed class TrueWaits() : TurnChecker("true-waits")
{
    // A manager plans an attempt a little before its process starts.
    private static readonly Duration Slack = Duration.FromSeconds(2);

    private readonly SortedMap<string, Instant> _changedAt = [];
    private readonly SortedMap<JobId, (string Place, Instant At, Duration Wait, Instant Since)> _told = [];

    private Instant ShownBy =>
        World.Now + (Duration.Zero - World.Plan.Options.Gate.Capacity.HeartbeatInterval - Slack);

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        base.OnEffect(host, effect);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.SlotEnded ended })
            _changedAt[ended.Datacenter] = World.Now;
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted }) return;
        if (World.Now < Formed || host.Node is not GateNode gate
            || gate.RoutingOf(accepted.Job) is not { } decision
            || !gate.Ledger.TryGet(accepted.Job, out var job) || job.Spec is not { Before: null } spec)
            return;

        // The decision is older than its commit.
        if (host.LocalNow - decision.At > Slack / 2) return;

        foreach (var candidate in decision.View.Datacenters.Where(one => one.Capacity.IsFresh))
            Judge(host, accepted.Job, candidate.Capacity, spec,
                decision.Primaries.Contains(candidate.Name.Text));
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is Message.SlotReserved told) Compare(told.Slot.Job, host.Place.Datacenter, told.Wait);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        base.OnProcessStarted(process);
        _changedAt[process.Host.Place.Datacenter] = World.Now;
    }

    private protected override void OnArrived(SlotStay stay) => _changedAt[stay.Datacenter] = World.Now;

    private void Judge(SimHost gate, JobId job, DatacenterCapacity told, JobSpec spec, bool isChosen)
    {
        var name = told.Datacenter;
        var workers = World.Places.Where(one => one.Role == NodeRole.Worker && one.Datacenter == name)
            .ToList();
        var running = workers.SelectMany(worker => World.Processes.RunningOn(worker.Index))
            .Where(one => one is { IsStopped: false, Workflow.IsOnce: false } && one.StartedAt <= ShownBy)
            .ToList();
        var since = running.Select(one => FirstAsked(one.Attempt.Slot.Job)).Append(ShownBy).Min();
        List<Need> needs =
            [.. spec.Workflows.Where(one => one is { IsFirst: true, Part.Index: 0 }).Select(Need.Of)];
        if (!World.Plan.Topology.Datacenters.First(one => one.Name == name).Fits(spec)) return;

        // First workflows that never fit together start one by one.
        var freed = needs.Min(need => FreedAfter(workers, running, need));
        var wait = told.Estimate?.Start;
        var what = $"{gate.Id} expects cores of {name} for {job} in {wait?.ToString() ?? "no known time"}";
        // A gate with a recent heartbeat knows what the manager knows.
        var isRecent = told.Age <= World.Plan.Options.Gate.Capacity.HeartbeatInterval;
        if (freed > Slack && told.Estimate?.IsAtLeast == false
            && !IsDisturbed(job, Harm.Clocks, since, isRecent ? Scope.Inside(name) : Scope.WayTo(name)))
            Require(wait + Slack >= freed, $"{what}; its workers have them in {freed} at the earliest");
        var mayRefuse = workers.Exists(
            worker => World.Processes.GetStrain(World.Hosts[worker.Index]).WasNearLimit(World.Now));
        if (!mayRefuse && needs.Count == 1 && IsAllThereIs(name, running)
            && !IsDisturbed(job, Harm.Clocks, since, Scope.WayTo(name)))
            Require(wait <= freed + Blur(freed), $"{what}; nothing waits, and they are free in {freed}");
        // A gate knows a job with several workflows only by its first ones and its peak.
        var isPlain = spec.Workflows.Count == spec.Workflows[0].Part.Count && spec.Datacenters.Count == 1;
        if (isChosen && isRecent && !mayRefuse && isPlain && told.Estimate is { IsAtLeast: false } estimate
            && IsQuiet(name, running))
            _told[job] = (name, World.Now, estimate.Start, since);
    }

    /// <summary>The job's datacenter tells its wait for the first time.</summary>
    private void Compare(JobId job, string datacenter, Duration wait)
    {
        if (!_told.Remove(job, out var told) || told.Place != datacenter || World.Now - told.At > Slack)
            return;
        if (FreedAt(datacenter) >= told.At || ProcessesIn(datacenter).Exists(one => one.StartedAt >= told.At)
            || QueueOf(datacenter)
                .Any(stay => stay.Job.HasSeveralSlots || (stay.Job.Id != job && stay.ArrivedAt >= told.At))
            || IsDisturbed(job, Harm.Clocks | Harm.Workloads, told.Since, Scope.WayTo(datacenter)))
            return;
        var mayMissGap = told.Wait > wait
            && (ProcessesIn(datacenter).Exists(one => one.IsRunning && StayOf(one)?.Job.HasLater != false)
                || QueueOf(datacenter).Any(stay => stay.Job.HasLater));
        Require(
            mayMissGap || (told.Wait <= wait + Blur(wait) && wait <= told.Wait + Blur(wait)),
            $"a gate expects cores of {datacenter} for {job} in {told.Wait}; its manager tells {wait}");
    }

    private static Duration Blur(Duration wait) => Slack + (wait / 20);

    private Duration FreedAfter(List<NodePlace> workers, List<SimProcess> running, Need need) =>
        running.Select(LeftOf).Append(Duration.Zero).Order().First(after => need.FitsOn(
        [
            .. workers.Select(worker => worker.Cores - running
                .Where(one => one.Host.Place == worker && LeftOf(one) > after)
                .Sum(one => one.Workflow.Cores)),
        ]));

    /// <summary>Whether nothing has changed since the heartbeat, and nothing overruns.</summary>
    private bool IsQuiet(string datacenter, List<SimProcess> running) =>
        Instant.Later(_changedAt.GetValueOrDefault(datacenter), FreedAt(datacenter)) <= ShownBy
        && running.TrueForAll(one => LeftOf(one) > Slack);

    /// <summary>The same, and nothing waits.</summary>
    private bool IsAllThereIs(string datacenter, List<SimProcess> running) =>
        IsQuiet(datacenter, running) && !QueueOf(datacenter).Any()
        && World.Hosts.Where(host => host.Place.Datacenter == datacenter).Select(host => host.Node)
            .OfType<Nodes.Manager.ManagerNode>().SelectMany(manager => manager.Ledger.Slots)
            .Where(slot => slot.Outcome is null).SelectMany(slot => slot.Workflows)
            .All(workflow => workflow.Attempts > 0);

    private Duration LeftOf(SimProcess process) =>
        Duration.Longer(process.StartedAt + process.Workflow.Duration - World.Now, Duration.Zero);
}
