using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>The wait that a gate expects in a datacenter fits the work that is really there. Spillover goes
/// by it, and <c>explain</c> tells it.</summary>
/// <remarks>Only work that the last heartbeat must have shown counts. All cores form one pool, as they do for
/// the gate.</remarks>
public sealed class TrueWaits() : TurnChecker("true-waits")
{
    // A manager plans an attempt a little before its process starts.
    private static readonly Duration Slack = Duration.FromSeconds(2);

    private readonly SortedMap<string, Instant> _changedAt = [];

    private Instant ShownBy =>
        World.Now + (Duration.Zero - World.Plan.Options.Gate.Capacity.HeartbeatInterval - Slack);

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        base.OnEffect(host, effect);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.SlotEnded ended })
            _changedAt[ended.Datacenter] = World.Now;
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted }) return;
        if (World.Now < Formed || (host.Node as GateNode)?.RoutingOf(accepted.Job) is not { } decision)
            return;

        // The decision is older than its commit.
        if (host.LocalNow - decision.At > Slack / 2) return;

        foreach (var candidate in decision.View.Datacenters.Where(one => one.Capacity.IsFresh))
            Judge(host, accepted.Job, candidate.Capacity, decision.Request.CoresRequired);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        base.OnProcessStarted(process);
        _changedAt[process.Host.Place.Datacenter] = World.Now;
    }

    private protected override void OnArrived(SlotStay stay) => _changedAt[stay.Datacenter] = World.Now;

    private void Judge(SimHost gate, JobId job, DatacenterCapacity told, int cores)
    {
        var name = told.Datacenter;
        var workers = World.Places.Where(one => one.Role == NodeRole.Worker && one.Datacenter == name)
            .ToList();
        var total = workers.Sum(worker => worker.Cores);
        var running = workers.SelectMany(worker => World.Processes.RunningOn(worker.Index))
            .Where(one => one is { IsStopped: false, Workflow.IsOnce: false } && one.StartedAt <= ShownBy)
            .ToList();
        var since = running.Select(one => FirstAsked(one.Attempt.Slot.Job)).Append(ShownBy).Min();
        if (cores > total) return;

        var freed = FreedAfter(running, total, cores);
        var least = freed == Duration.Zero ? freed : Duration.Longer(freed, QueueTakes(name, running, total));
        var wait = told.EstimatedWait?.ToString() ?? "no known time";
        var what = $"{gate.Id} expects {cores} cores of {name} in {wait}";
        // A gate with a recent heartbeat knows what the manager knows.
        var isRecent = told.Age <= World.Plan.Options.Gate.Capacity.HeartbeatInterval;
        if (least > Slack
            && !IsDisturbed(job, Harm.Clocks, since, isRecent ? Scope.Inside(name) : Scope.WayTo(name)))
            Require(!(told.EstimatedWait + Slack < least), $"{what}; its work takes {least} at least");
        var mayRefuse = workers.Exists(
            worker => World.Processes.GetStrain(World.Hosts[worker.Index]).WasNearLimit(World.Now));
        if (!mayRefuse && IsAllThereIs(name, running)
            && !IsDisturbed(job, Harm.Clocks, since, Scope.WayTo(name)))
            Require(
                told.EstimatedWait <= freed + Slack, $"{what}; nothing waits, and they are free in {freed}");
    }

    private Duration FreedAfter(List<SimProcess> running, int total, int cores)
    {
        var (free, after) = (total - running.Sum(one => one.Workflow.Cores), Duration.Zero);
        foreach (var process in running.OrderBy(LeftOf).TakeWhile(_ => free < cores))
            (free, after) = (free + process.Workflow.Cores, LeftOf(process));
        return after;
    }

    /// <summary>A new job comes last. By then all work has started, so only its longest piece can be
    /// left.</summary>
    private Duration QueueTakes(string datacenter, List<SimProcess> running, int total)
    {
        var work = QueueOf(datacenter)
            .Where(stay => stay.ArrivedAt <= ShownBy && !stay.Job.HasSeveralSlots
                && stay.Job.Places.Contains(datacenter))
            .SelectMany(stay => stay.Job.Spec.Workflows.Where(one => one is { IsFirst: true, IsOnce: false }))
            .Select(one => (one.Cores, Time: one.Duration))
            .Concat(running.Select(one => (one.Workflow.Cores, Time: LeftOf(one)))).ToList();
        var all = work.Aggregate(Duration.Zero, (sum, one) => sum + (one.Time * one.Cores));
        return (all / total) - work.Max(one => one.Time);
    }

    /// <summary>Whether nothing has changed since the heartbeat, nothing waits, and nothing
    /// overruns.</summary>
    private bool IsAllThereIs(string datacenter, List<SimProcess> running) =>
        Instant.Later(_changedAt.GetValueOrDefault(datacenter), FreedAt(datacenter)) <= ShownBy
        && !QueueOf(datacenter).Any() && running.TrueForAll(one => LeftOf(one) > Slack)
        && World.Hosts.Where(host => host.Place.Datacenter == datacenter).Select(host => host.Node)
            .OfType<Nodes.Manager.ManagerNode>().SelectMany(manager => manager.Ledger.Slots)
            .Where(slot => slot.Outcome is null).SelectMany(slot => slot.Workflows)
            .All(workflow => workflow.Attempts > 0);

    private Duration LeftOf(SimProcess process) =>
        Duration.Longer(process.StartedAt + process.Workflow.Duration - World.Now, Duration.Zero);
}
