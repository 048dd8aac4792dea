using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>One run of the day: real nodes with their default settings, but for one decision that may be
/// turned off.</summary>
internal sealed class DayWorld : StudyCluster
{
    private static readonly Duration UsualSync = Duration.FromMilliseconds(4);
    private static readonly Duration SlowSync = Duration.FromMilliseconds(1200);
    private static readonly Duration StopWithin = Duration.FromSeconds(5);
    private static readonly Duration StartAfter = Duration.FromSeconds(2);

    // Longer than any queue of the day.
    private static readonly Duration Overtime = Duration.FromMinutes(120);

    private readonly SortedMap<NodeId, SimJobFiles> _files = [];
    private readonly DayWorkers _machines;
    private readonly DayTeams _teams;
    private readonly DayJudge _judge;

    public DayWorld(DayPlan plan, DayVariant variant) : base(plan.Seed)
    {
        if (variant == DayVariant.Placebo) NetworkRng = Rng.Stream(Seed, "placebo");
        (Plan, Targets) = (plan, new DayTargets(plan));
        (Log, _judge) = (new DayLog(this), new DayJudge(this));
        (_machines, _teams) = (new DayWorkers(this), new DayTeams(this, variant));
        var (cluster, config) = (DayPlan.Cluster, variant.GetGateConfig());
        foreach (var id in cluster.Gates)
            Add(id, () => new GateNode(id, cluster, config), 0, Instant.Zero, isGate: true);
        for (var place = 0; place < DayPlan.Places.Count; place++) AddDatacenter(place, variant);
    }

    public DayPlan Plan { get; }

    public DayTargets Targets { get; }

    public DayLog Log { get; }

    public DayRun Run()
    {
        _teams.Start();
        foreach (var (at, node) in Plan.Restarts)
            At(at, () => HostOf(node).Step(new NodeInput.StopAsked(StopWithin)));
        RunWhile(() => Now < Plan.Evening + Overtime && !Log.IsWhole);
        return new DayRun(Log.Fates, _judge.Moves, _judge.FalseBlames);
    }

    protected override Func<Duration> CreateDisk(int site, bool isGate) => () =>
        !isGate && Plan.Has(TroubleKind.SlowDisk, DayPlan.Places[site].Name, null, Now)
            ? SlowSync
            : UsualSync;

    protected override void CarryOut(LightHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Reply reply: _teams.OnReply(reply); break;
            case NodeEffect.StartWorkload start: _machines.Start(host, start); break;
            case NodeEffect.StopWorkload stop: _machines.Stop(stop.Attempt); break;
            case NodeEffect.ThrottleWorkload(var attempt, var order):
                _machines.Find(attempt)?.Quota = order?.CpuPercent;
                break;
            case NodeEffect.HoldRamp: break;
            case NodeEffect.UseFile use: UseFile(host, use.Order); break;
            case NodeEffect.AllowStop: At(Now, () => Restart(host)); break;
            case NodeEffect.Emit emit: OnTold(host, emit.Event); break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    /// <summary>Gates keep the keys of jobs in files.</summary>
    private void UseFile(LightHost host, FileEffect order)
    {
        _files.TryAdd(host.Id, new SimJobFiles());
        if (_files[host.Id].Execute(order, isDiskFull: false) is { } told)
            host.After(UsualSync, () => host.Step(new NodeInput.FileUsed(told)));
    }

    protected override long? FindRttMs(LightHost from, LightHost to, Message message) =>
        IsGate(from) == IsGate(to) ? 1 : DayPlan.Places[IsGate(from) ? SiteOf(to) : SiteOf(from)].RttMs;

    private void OnTold(LightHost host, TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.TargetJudged(var datacenter, var target, var isBlamed):
                _judge.OnJudged(datacenter, target, isBlamed);
                break;
            case TelemetryEvent.JobAccepted(var id, _)
                when host.Node is GateNode gate && gate.RoutingOf(id) is { } decision
                    && gate.Ledger.TryGet(id, out var job):
                var routed = Plan.Jobs[DayWork.FindBuild(job.Spec.Workflows[0])];
                _judge.OnRouted(routed, decision);
                Log.OnRouted(routed, decision);
                break;
            case TelemetryEvent.GuardLevelChanged { To: > GuardLevel.Warn } changed
                when _machines.Find(changed.Attempt) is { } load:
                _judge.OnGuarded(load);
                break;
            default: break;
        }
    }

    private void Restart(LightHost host)
    {
        host.Step(new NodeInput.Shutdown());
        host.Crash();
        At(Now + StartAfter, () => Start(host));
    }

    private void AddDatacenter(int place, DayVariant variant)
    {
        var (cluster, config) = (DayPlan.Cluster, variant.GetManagerConfig());
        var (name, managers) = cluster.Datacenters[place];
        var at = new Instant(Rng.Stream(Seed, "day-start", name).Below(config.HeartbeatInterval.Nanoseconds));
        foreach (var id in managers) Add(id, () => new ManagerNode(id, name, cluster, config), place, at);
        foreach (var (n, cores) in DayPlan.Places[place].WorkerCores.Index())
        {
            var (id, worker) = (NodeId.Of($"{name}/worker-{n + 1}"), variant.GetWorkerConfig(cores));
            _machines.Watch(Add(id, () => new WorkerNode(id, name, cluster, worker), place, at), cores);
        }
    }
}
