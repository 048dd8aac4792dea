using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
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
    private static readonly Duration RestartEvery = Duration.FromSeconds(15);

    // Longer than any queue of the day.
    private static readonly Duration Overtime = Duration.FromMinutes(60);

    private readonly List<(LightHost Host, int Cores)> _workers = [];
    private readonly List<LightHost> _servers = [];
    private readonly DayWorkers _machines;
    private readonly DayTeams _teams;

    public DayWorld(DayPlan plan, DayVariant variant) : base(plan.Seed)
    {
        (Plan, Log) = (plan, new DayLog(this));
        (_machines, _teams) = (new DayWorkers(this), new DayTeams(this, variant));
        var (cluster, config) = (DayPlan.Cluster, variant.GetGateConfig());
        foreach (var id in cluster.Gates)
            _servers.Add(Add(id, () => new GateNode(id, cluster, config), 0, Instant.Zero, isGate: true));
        for (var place = 0; place < DayPlan.Places.Count; place++) AddDatacenter(place, variant);
    }

    public DayPlan Plan { get; }

    public DayLog Log { get; }

    public DayMeasures Run()
    {
        _teams.Start();
        foreach (var (n, host) in _servers.Index())
            At(Plan.RestartAt + (RestartEvery * n), () => host.Step(new NodeInput.StopAsked(StopWithin)));
        RunWhile(() => Now < Plan.Evening || (Now < Plan.Evening + Overtime && !Log.IsWhole));
        return Log.Measure();
    }

    /// <summary>The most cores that one living worker of the datacenter has free.</summary>
    public int GetLargestFree(int place) => _workers.Where(worker => SiteOf(worker.Host) == place)
        .Max(worker => worker.Host.Node is null ? 0 : worker.Cores - _machines.GetCoresUsed(worker.Host));

    protected override Func<Duration> CreateDisk(int site, bool isGate) => () =>
        !isGate && Plan.Has(TroubleKind.SlowDisk, DayPlan.Places[site].Name, null, Now)
            ? SlowSync
            : UsualSync;

    protected override void CarryOut(LightHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Reply reply: _teams.OnReply(reply); break;
            case NodeEffect.StartWorkload start:
                _machines.Start(host, Plan.Jobs.First(job => job.Name == start.Workflow.Name), start);
                break;
            case NodeEffect.StopWorkload stop: _machines.Stop(stop.Attempt); break;
            case NodeEffect.ThrottleWorkload throttle: OnGuarded(throttle.Attempt); break;
            case NodeEffect.HoldRamp hold: OnGuarded(hold.Attempt); break;
            case NodeEffect.AllowStop: At(Now, () => Restart(host)); break;
            case NodeEffect.Emit emit: OnTold(host, emit.Event); break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    protected override long? FindRttMs(LightHost from, LightHost to, Message message) =>
        IsGate(from) == IsGate(to) ? 1 : DayPlan.Places[IsGate(from) ? SiteOf(to) : SiteOf(from)].RttMs;

    private void OnTold(LightHost host, TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.JobEnded ended: Log.OnResult(ended.Job); break;
            case TelemetryEvent.TargetJudged(var datacenter, var target, IsSlow: true):
                Log.OnBlamed(datacenter, target);
                break;
            case TelemetryEvent.JobAccepted accepted
                when ((GateNode)host.Node!).RoutingOf(accepted.Job) is { } decision:
                if (new RoutingNotes(decision, [.. decision.Primaries]).Delaying is { } delaying)
                    Log.OnBlamed(delaying, host: null);
                break;
            case TelemetryEvent.GuardLevelChanged { To: > GuardLevel.Warn } changed:
                OnGuarded(changed.Attempt);
                break;
            default: break;
        }
    }

    private void OnGuarded(AttemptKey attempt)
    {
        if (_machines.Find(attempt) is { } load) Log.OnGuarded(load);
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
        foreach (var id in managers)
            _servers.Add(Add(id, () => new ManagerNode(id, name, cluster, config), place, at));
        foreach (var (n, cores) in DayPlan.Places[place].WorkerCores.Index())
        {
            var (id, worker) = (NodeId.Of($"{name}/worker-{n + 1}"), variant.GetWorkerConfig(cores));
            _workers.Add((Add(id, () => new WorkerNode(id, name, cluster, worker), place, at), cores));
            _machines.Watch(_workers[^1].Host);
        }
    }
}
