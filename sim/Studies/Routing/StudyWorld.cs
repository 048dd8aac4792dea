using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>One run of the study: real gates, managers and workers.</summary>
/// <remarks><see cref="World"/> also encodes messages, writes logs and runs checkers. A study needs many
/// times as many jobs, so it leaves these out.</remarks>
internal sealed class StudyWorld
{
    // Longer than any job with its deadline. A job may wait for a day, and the run must end before that.
    private static readonly Duration StuckAfter = Duration.FromMinutes(10);

    private readonly EventHeap _events = new();
    private readonly Dictionary<NodeId, StudyHost> _hosts = [];
    private readonly RoutingPolicy _policy;
    private long _sequence;

    /// <param name="onEnded">Called for each job that ends.</param>
    public StudyWorld(StudyModel model, RoutingPolicy policy, Action onEnded)
    {
        (Model, _policy) = (model, policy);
        Log = new StudyLog(model);
        Network = new StudyNetwork(this);
        Users = new StudyUsers(this, policy, onEnded);
        foreach (var (region, gate) in StudyModel.Cluster.Gates.Index())
            Add(new GateNode(gate, StudyModel.Cluster, model.Options.Gate), region, Instant.Zero);
        for (var place = 0; place < StudyModel.Places.Count; place++) AddDatacenter(place);
    }

    public StudyModel Model { get; }

    public StudyLog Log { get; }

    public StudyNetwork Network { get; }

    public StudyUsers Users { get; }

    public Instant Now { get; private set; } = Instant.Zero;

    /// <summary>Runs until every job has ended or is stuck.</summary>
    public StudyMeasures Run()
    {
        Users.Start();
        var lastArrival = Model.LastArrival;
        while (Users.Open > 0 && Now < Instant.Later(lastArrival, Users.LastEnd) + StuckAfter)
        {
            var next = _events.Take(out var at);
            Now = at;
            next.Fire();
        }

        foreach (var host in _hosts.Values) host.CheckInvariants();
        return Log.Measures(_policy) with { Stuck = Users.Open };
    }

    public StudyHost HostOf(NodeId node) => _hosts[node];

    public void At(Instant at, Action fire) =>
        _events.Add(at, 0, ++_sequence, new PlainEvent(SimEvent.World, 0, "study", fire));

    private void AddDatacenter(int place)
    {
        var (cluster, config) = (StudyModel.Cluster, ManagerConfig.Default);
        var (name, managers) = cluster.Datacenters[place];
        // So that datacenters do not send their heartbeats together.
        var phase = Rng.Stream(Model.Seed, "study-start", name).Below(config.HeartbeatInterval.Nanoseconds);
        var worker = WorkerConfig.Default(Model.CoresOf(place) / StudyModel.Workers);
        IEnumerable<INode> nodes =
        [
            .. managers.Select(manager => new ManagerNode(manager, name, cluster, config)),
            .. Enumerable.Range(1, StudyModel.Workers)
                .Select(n => new WorkerNode(NodeId.Of($"{name}/w-{n}"), name, cluster, worker)),
        ];
        foreach (var node in nodes)
        {
            var host = Add(node, place, new Instant(phase));
            if (Model.Scenario == RoutingScenario.Failing && place == StudyModel.Affected)
                At(Model.ChangeAt, host.Crash);
        }
    }

    private StudyHost Add(INode node, int site, Instant startAt)
    {
        var host = new StudyHost(this, node, site);
        _hosts.Add(node.Id, host);
        At(startAt, host.Start);
        return host;
    }
}
