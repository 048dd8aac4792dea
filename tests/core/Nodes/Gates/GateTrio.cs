using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Tests.Core.Foundations.Files;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>Three gates that keep every ledger group together, each with a disk, and a datacenter that
/// reserves what it is asked to.</summary>
internal sealed class GateTrio
{
    public static readonly NodeId[] Gates = [NodeId.Of("gate-a"), NodeId.Of("gate-b"), NodeId.Of("gate-c")];

    private static readonly NodeId East = NodeId.Of("east/manager-1");
    private static readonly Duration Beat = Duration.FromMilliseconds(50);

    private readonly SortedDictionary<NodeId, LightHost> _hosts = [];
    private readonly SortedDictionary<NodeId, MemoryFiles> _files = [];
    private readonly Queue<(NodeId From, NodeId To, Message Message)> _network = new();
    private readonly Queue<(NodeId Gate, FileInput Told)> _used = new();
    private readonly List<(NodeId Gate, long Id, ClientResponse Response)> _replies = [];
    private Instant _now = Instant.Zero;
    private long _requests;
    private ulong _boots;
    private long _heartbeats;

    public GateTrio(GateConfig? config = null, int groups = 1, bool areOlder = false)
    {
        AreOlder = areOlder;
        Config = config ?? GateConfig.Default;
        Topology = new Topology("test", Gates, [new("east", [East])], groups);
        foreach (var gate in Gates) Start(gate);
        Pass(Duration.FromSeconds(1));
    }

    public Instant Now => _now;

    public GateConfig Config { get; }

    public Topology Topology { get; }

    /// <summary>Whether the datacenter answers reservations.</summary>
    public bool IsDatacenterSilent { get; set; }

    /// <summary>Whether the datacenter answers reservations alone.</summary>
    public bool StartsNothing { get; set; }

    /// <summary>The gates that get no heartbeats of the datacenter.</summary>
    public IReadOnlyList<NodeId> WithoutHeartbeats { get; set; } = [];

    /// <summary>Whether the gates tell each other the lowest minor version.</summary>
    public bool AreOlder { get; set; }

    /// <summary>The minor version of the protocol that older nodes tell.</summary>
    public int OlderMinor { get; init; }

    /// <summary>A gate whose reads and writes of files never end.</summary>
    public NodeId? WithHungFiles { get; set; }

    /// <summary>A gate that nothing reaches and that reaches nobody.</summary>
    public NodeId? CutOff { get; set; }

    /// <summary>A gate that nothing reaches, though it still reaches the others.</summary>
    public NodeId? Deaf { get; set; }

    /// <summary>By how much a gate's wall clock is ahead of the others'.</summary>
    public SortedDictionary<NodeId, Duration> Ahead { get; } = [];

    /// <summary>What each gate told its operators, in order.</summary>
    public List<(NodeId Gate, TelemetryEvent Event)> Events { get; } = [];

    /// <summary>Every reply of this process's clients, in order.</summary>
    public IReadOnlyList<(NodeId Gate, long Id, ClientResponse Response)> Replies => _replies;

    /// <summary>What the datacenter was told, in order.</summary>
    public List<(NodeId Gate, Message Message)> Told { get; } = [];

    public NodeId PrimaryOf(int group) =>
        _hosts.First(host => host.Value.Node is GateNode gate && gate.LedGroups.Contains(group)).Key;

    public NodeId AnotherThan(NodeId gate) =>
        Gates.First(other => other != gate && _hosts[other].Node is not null);

    public GateNode GateOf(NodeId gate) => (GateNode)_hosts[gate].Node!;

    public MemoryFiles FilesOf(NodeId gate) => _files[gate];

    public JobLedger LedgerOf(NodeId gate) => GateOf(gate).Ledger;

    /// <summary>Asks a gate as a client of its process; what follows at once has happened.</summary>
    public long Ask(NodeId gate, ClientRequest request)
    {
        Step(gate, new NodeInput.ClientRequested(++_requests, request));
        Settle();
        return _requests;
    }

    /// <summary>The datacenter tells a gate.</summary>
    public void Tell(NodeId gate, Message message)
    {
        Step(gate, new NodeInput.Received(East, message));
        Settle();
    }

    public long Submit(NodeId gate, IdempotencyKey key, JobSpec? spec = null) =>
        Ask(gate, new ClientRequest.SubmitJob(spec ?? Specs.Job(), key));

    public ClientResponse ReplyTo(long id) => Assert.Single(_replies, reply => reply.Id == id).Response;

    public void Crash(NodeId gate)
    {
        _hosts[gate].Crash();
        foreach (var other in Gates)
            if (_hosts[other].Node is not null) Step(other, new NodeInput.PeerLost(gate));
        Settle();
    }

    /// <summary>Asks a gate to stop.</summary>
    public void Stop(NodeId gate)
    {
        Step(gate, new NodeInput.Shutdown());
        Settle();
    }

    /// <summary>What is on a gate's disk.</summary>
    public IReadOnlyList<WalRecord> DiskOf(NodeId gate) => [.. _hosts[gate].Records];

    /// <summary>Starts every gate anew with this on its disk.</summary>
    public void Restore(IReadOnlyList<WalRecord> disk)
    {
        foreach (var gate in Gates) Crash(gate);
        foreach (var gate in Gates)
        {
            _hosts[gate].Records.Clear();
            _hosts[gate].Records.AddRange(disk);
            Start(gate);
        }

        Pass(Duration.FromSeconds(10));
    }

    public void Start(NodeId gate)
    {
        if (_files.TryAdd(gate, new MemoryFiles()))
            _hosts[gate] = new(gate, () => _now, () => ReadWall(gate), CarryOut) { ChecksInvariants = true };
        _hosts[gate].Start(
            new GateNode(gate, Topology, Config), 7, new BootId(++_boots), [.. _files[gate].Kept.Keys]);
        Settle();
    }

    /// <summary>Lets time pass in small steps, with heartbeats of the datacenter.</summary>
    public void Pass(Duration time)
    {
        for (var end = _now + time; _now < end;)
        {
            _now += Beat;
            foreach (var gate in Gates)
            {
                if (_hosts[gate].Node is null) continue;
                for (var i = 0; i < 100; i++)
                    if (!_hosts[gate].TickIfDue()) break;
                if (WithoutHeartbeats.Contains(gate)) continue;
                Step(gate, new NodeInput.Received(East, new Message.ManagerHeartbeat(
                    "east", new BootId(1), ++_heartbeats, true, 1, 1, 4, 4, 4, 0)
                {
                    Capacity = HeartbeatCapacity.None,
                    Free = CoresByWorker.Of([4]),
                }));
            }

            Settle();
        }
    }

    private Message AsTold(Message message) =>
        AreOlder && message is Message.ReplicaHeartbeat beat ? beat with { Minor = OlderMinor } : message;

    private void Settle()
    {
        while (_network.Count + _used.Count > 0)
        {
            while (_used.TryDequeue(out var used))
                if (_hosts[used.Gate].Node is not null) Step(used.Gate, new NodeInput.FileUsed(used.Told));
            if (!_network.TryDequeue(out var sent)) continue;
            if (sent.To == CutOff || sent.From == CutOff || sent.To == Deaf) continue;
            if (sent.To == East) OnDatacenter(sent.From, sent.Message);
            else if (_hosts.TryGetValue(sent.To, out var host) && host.Node is not null)
                Step(sent.To, new NodeInput.Received(sent.From, sent.Message));
        }
    }

    private void OnDatacenter(NodeId gate, Message message)
    {
        Told.Add((gate, message));
        if (IsDatacenterSilent) return;
        switch (message)
        {
            case Message.ReserveSlot reserve:
                _network.Enqueue((East, gate, new Message.SlotReserved(reserve.Slot, Duration.Zero)));
                break;
            case Message.StartSlot start when !StartsNothing:
                _network.Enqueue((East, gate, new Message.SlotStarted(start.Slot)));
                break;
            case Message.CancelSlot cancel:
                _network.Enqueue((East, gate, new Message.SlotRefused(cancel.Slot, "cancelled")));
                break;
            default: break;
        }
    }

    private void Step(NodeId gate, NodeInput input) => _hosts[gate].Step(input);

    private WallTime ReadWall(NodeId gate) =>
        new WallTime(1_000_000) + (_now - Instant.Zero) + Ahead.GetValueOrDefault(gate);

    private void CarryOut(LightHost host, NodeEffect effect)
    {
        var gate = host.Id;
        if (effect is NodeEffect.UseFile use && gate != WithHungFiles
            && _files[gate].Execute(use.Order) is { } told)
            _used.Enqueue((gate, told));
        if (effect is NodeEffect.Emit emit) Events.Add((gate, emit.Event));
        if (effect is NodeEffect.Reply reply) _replies.Add((gate, reply.RequestId, reply.Response));
        if (effect is NodeEffect.Send send) _network.Enqueue((gate, send.To, AsTold(send.Message)));
    }
}
