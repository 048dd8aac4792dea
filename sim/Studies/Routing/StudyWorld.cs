using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>One run of the routing study. Disks take no time, and workloads only wait. Scenarios disturb the
/// way between the gates and the affected datacenter.</summary>
internal sealed class StudyWorld : StudyCluster
{
    // Within a datacenter.
    private const int LocalRttMs = 1;

    // Longer than any job with its deadline. A job may wait for a day, and the run must end before that.
    private static readonly Duration StuckAfter = Duration.FromMinutes(10);

    private readonly SortedDictionary<AttemptKey, (int Cores, Instant Since)> _workloads = [];
    private readonly RoutingPolicy _policy;

    /// <param name="onEnded">Called for each job that ends.</param>
    public StudyWorld(StudyModel model, RoutingPolicy policy, Action onEnded) : base(model.Seed)
    {
        (Model, _policy) = (model, policy);
        Log = new StudyLog(model);
        Users = new StudyUsers(this, policy, onEnded);
        var (cluster, config) = (StudyModel.Cluster, model.Options.Gate);
        foreach (var (region, gate) in cluster.Gates.Index())
            Add(gate, () => new GateNode(gate, cluster, config), region, Instant.Zero, isGate: true);
        for (var place = 0; place < StudyModel.Places.Count; place++) AddDatacenter(place);
    }

    public StudyModel Model { get; }

    public StudyLog Log { get; }

    public StudyUsers Users { get; }

    /// <summary>Runs until every job has ended or is stuck.</summary>
    public StudyMeasures Run()
    {
        Users.Start();
        var lastArrival = Model.LastArrival;
        RunWhile(() => Users.Open > 0 && Now < Instant.Later(lastArrival, Users.LastEnd) + StuckAfter);
        return Log.Measures(_policy) with { Stuck = Users.Open };
    }

    protected override void CarryOut(LightHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Reply reply: Users.OnReply(reply.RequestId, reply.Response); break;
            case NodeEffect.StartWorkload start: Run(host, start.Attempt, start.Workflow); break;
            case NodeEffect.StopWorkload stop: At(Now, () => Exit(host, stop.Attempt, exitCode: null)); break;
            case NodeEffect.Emit emit:
                if (IsGate(host)) Users.OnTold(emit.Event);
                break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    protected override long? FindRttMs(LightHost from, LightHost to, Message message)
    {
        if (IsGate(from) && IsGate(to)) return StudyModel.GateRttMs(SiteOf(from), SiteOf(to));
        if (!IsGate(from) && !IsGate(to)) return LocalRttMs;
        var (gate, place) = IsGate(from) ? (SiteOf(from), SiteOf(to)) : (SiteOf(to), SiteOf(from));
        var rttMs = StudyModel.RttMs(gate, place);
        if (place != StudyModel.Affected) return rttMs;
        return Model.Scenario switch
        {
            RoutingScenario.Slow when Now >= Model.ChangeAt => rttMs + 200,
            RoutingScenario.Heal when Now >= Model.ChangeAt && Now < Model.HealAt => rttMs + 200,
            RoutingScenario.Unsteady when Model.IsBadSpell(Now) => rttMs + 2000,
            RoutingScenario.Flapping when Model.IsBadSpell(Now) => null,
            RoutingScenario.Jittery => rttMs + NetworkRng.Below(400),
            RoutingScenario.Overloaded when message is ISlotCommand && NetworkRng.Below(2) == 0 => null,
            _ => rttMs,
        };
    }

    private void Run(LightHost worker, AttemptKey attempt, WorkflowSpec workflow)
    {
        _workloads.Add(attempt, (workflow.Cores, Now));
        var job = Users.OnRuns(attempt.Slot.Job, SiteOf(worker));
        var percent = Rng.Stream(Seed, "study-own", n: (ulong)job.Number).Between(80, 120);
        var end = Now + (StudyModel.OwnOverhead * percent / 100) + workflow.Duration;
        At(end, () => Exit(worker, attempt, exitCode: 0));
    }

    private void Exit(LightHost worker, AttemptKey attempt, int? exitCode)
    {
        if (!_workloads.Remove(attempt, out var workload)) return;
        Log.Held(SiteOf(worker), workload.Cores, workload.Since, Now);
        worker.Step(new NodeInput.WorkloadExited(attempt, exitCode, AttemptStats.None, default, null));
    }

    private void AddDatacenter(int place)
    {
        var (cluster, config) = (StudyModel.Cluster, ManagerConfig.Default);
        var (name, managers) = cluster.Datacenters[place];
        // So that datacenters do not send their heartbeats together.
        var phase = Rng.Stream(Seed, "study-start", name).Below(config.HeartbeatInterval.Nanoseconds);
        var worker = WorkerConfig.Default(Model.CoresOf(place) / StudyModel.Workers);
        foreach (var id in managers) AddNode(id, () => new ManagerNode(id, name, cluster, config));
        foreach (var id in Enumerable.Range(1, StudyModel.Workers).Select(n => NodeId.Of($"{name}/w-{n}")))
            AddNode(id, () => new WorkerNode(id, name, cluster, worker));

        void AddNode(NodeId id, Func<INode> create)
        {
            var host = Add(id, create, place, new Instant(phase));
            if (Model.Scenario == RoutingScenario.Failing && place == StudyModel.Affected)
                At(Model.ChangeAt, host.Crash);
        }
    }
}
