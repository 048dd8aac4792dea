using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Gates, managers, a worker in each datacenter and one client as actors, and what an outside
/// observer has seen of them.</summary>
internal sealed class Cluster(ClusterSetup setup, PlantedBug? bug)
{
    private const int HealedTicksMax = 3000;

    public static readonly NodeId Client = NodeId.Of("client-1");

    private readonly Topology _topology = setup.Topology;
    private readonly Dictionary<NodeId, ActorId> _actors = [];
    private readonly PriorityQueue<(NodeId To, Event Event), (int Tick, int Order)> _later = new();
    private (NodeId Node, int Until) _cut;
    private int _delayed;
    private int _requests;
    private int _lastTick = setup.TicksMax;

    public ClusterSetup Setup => setup;

    public PlantedBug? Bug => bug;

    /// <summary>Gets a line for each input and each report of a node; null if nobody reads them.</summary>
    public TextWriter? Story { get; init; }

    public IReadOnlyDictionary<NodeId, ActorId> Actors => _actors;

    public Dictionary<NodeId, NodeDisk> Disks { get; } = [];

    public int DisksLost { get; set; }

    public ReplicaObserver Replicas => field ??= new ReplicaObserver(_topology, Disks);

    /// <summary>Whether a late event is still to come.</summary>
    public bool HasDelayed => _later.Count > 0;

    /// <summary>When each node wants to be woken.</summary>
    public SortedDictionary<NodeId, Instant> Due { get; } = [];

    /// <summary>Whom crashes may hit.</summary>
    public List<NodeId> Victims { get; } = [];

    /// <summary>Repeats that wait for a later view.</summary>
    public Queue<NodeEvents.Asked> LaterRepeats { get; } = [];

    public int CrashesLeft { get; set; } = setup.CrashesMax;

    public int Ticks { get; private set; }

    /// <summary>Whether the faults are over.</summary>
    public bool IsHealed => Ticks >= _lastTick;

    public bool MayCrash => CrashesLeft > 0 && !IsHealed;

    public bool HasOpenRequest => Observer.Answered + LaterRepeats.Count < _requests;

    public bool IsOver { get; private set; }

    public Observer Observer { get; } = new();

    private bool IsDone => !HasOpenRequest && !Observer.HasOpenJob && !Replicas.AreApart;

    public INode Create(NodeId id) => RoleOf(id) switch
    {
        NodeRole.Gate => new GateNode(id, _topology, setup.Gate),
        NodeRole.Manager => new ManagerNode(id, DatacenterOf(id), _topology, ClusterSetup.Manager),
        NodeRole.Worker => new WorkerNode(id, DatacenterOf(id), _topology, WorkerConfig.Default(cores: 1)),
        _ => new ClientNode(id, _topology, ClientConfig.Default),
    };

    /// <summary>Starts everything and lets a client submit jobs.</summary>
    public void Run(IActorRuntime runtime)
    {
        runtime.RegisterMonitor<ProgressMonitor>();
        var workers = _topology.Datacenters.Select(dc => NodeId.Of($"{dc.Name}/worker-1"));
        NodeId[] nodes = [.. _topology.Members.Select(member => member.Node), .. workers, Client];
        Victims.AddRange(nodes.Where(node => setup.Victims.Contains(RoleOf(node))));
        foreach (var node in nodes) (Disks[node], Due[node]) = (new NodeDisk(), Instant.Zero);
        if (setup.Deviations is not null)
        {
            // Each repeat comes later than the one before, when the cluster has formed.
            var ticks = 0;
            for (var job = 1; job <= setup.Jobs; job++) Submit(job, _ => ticks += setup.LateTicks);
            runtime.CreateActor(typeof(BoundedActor), new ClockActor.Begun(this));
            return;
        }

        foreach (var node in nodes)
            _actors[node] = runtime.CreateActor(typeof(NodeActor), new NodeEvents.Begun(this, node));
        foreach (var node in nodes) runtime.SendEvent(_actors[node], new NodeEvents.Started());
        for (var job = 1; job <= setup.Jobs; job++) Submit(job, runtime.RandomInteger);
        runtime.CreateActor(typeof(ClockActor), new ClockActor.Begun(this));
    }

    /// <summary>Gives a request of the client its number.</summary>
    public NodeEvents.Asked Ask(ClientRequest request)
    {
        Observer.Expect(++_requests, request);
        return new NodeEvents.Asked(_requests, request);
    }

    /// <summary>Holds an event back for some ticks.</summary>
    public void Delay(NodeId to, Event late, int ticks) =>
        _later.Enqueue((to, late), (Ticks + ticks, _delayed++));

    /// <summary>Cuts a node off from all others, unless one is cut off already.</summary>
    public void Cut(NodeId node, int ticks)
    {
        if (Ticks >= _cut.Until) _cut = (node, Ticks + ticks);
    }

    public bool IsCut(NodeId node) => node == _cut.Node && Ticks < _cut.Until && !IsHealed;

    /// <summary>Ends a healed run that has done its work, or has had enough time for it.</summary>
    public bool TryEnd() => IsOver = IsHealed && (IsDone || Ticks >= _lastTick + HealedTicksMax);

    /// <summary>Counts a tick, and returns the events whose delay is over.</summary>
    public List<(NodeId To, Event Event)> Tick()
    {
        Ticks++;
        // When all work is done, only late messages can still break a rule.
        if (Observer.Ended >= setup.Jobs && !HasOpenRequest)
            _lastTick = Math.Min(_lastTick, Ticks + (2 * setup.LateTicks));
        var due = new List<(NodeId, Event)>();
        while (_later.TryPeek(out _, out var at) && at.Tick <= Ticks) due.Add(_later.Dequeue());
        return due;
    }

    private void Submit(int job, Func<int, int> choose)
    {
        IdempotencyKey? key = setup.Repeats > 0 ? IdempotencyKey.Of("client-1", job, nonce: 7) : null;
        var submit = new ClientRequest.SubmitJob(setup.JobOf($"job-{job}"), key);
        for (var repeat = 0; repeat <= setup.Repeats; repeat++)
        {
            if (repeat > 0 && setup.RepeatsInLaterViews) LaterRepeats.Enqueue(Ask(submit));
            else Delay(Client, Ask(submit), choose(setup.TicksMax / 8));
        }

        if (!setup.ReusesKeys) return;
        // The same key for another job. Either of the two may come first.
        var other = submit with { Spec = submit.Spec with { RetryBudget = setup.RetryBudget + 1 } };
        Delay(Client, Ask(other), choose(setup.TicksMax / 4));
    }

    private NodeRole RoleOf(NodeId id) => id == Client
        ? NodeRole.Client
        : _topology.Members.FirstOrDefault(member => member.Node == id)?.Role ?? NodeRole.Worker;

    private static string DatacenterOf(NodeId id) =>
        id.Name[..id.Name.IndexOf('/', StringComparison.Ordinal)];
}
