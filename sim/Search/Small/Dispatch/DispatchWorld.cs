using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small.Dispatch;

/// <summary>What goes wrong now and then, for some seconds.</summary>
internal enum Spell : byte { Loss, Duplicates, Delays, SlowDisks, SlowGate }

/// <summary>One datacenter: one or three managers and three workers, under a gate that keeps asking.
/// </summary>
internal sealed class DispatchWorld : SmallWorld
{
    public static readonly string[] Counted = [.. DispatchTruth.Counted, AllEnds];

    public static readonly NodeId Gate = NodeId.Of("gate-1");

    private const string AllEnds = "all-ends";
    private const string Datacenter = "east";
    private const int JobsMax = 12;

    private static readonly Duration Second = Duration.FromSeconds(1);

    private static readonly ManagerConfig Config =
        ManagerConfig.Default with { SnapshotEveryRecords = 20, ReservationTerm = Second * 15 };

    private readonly PriorityQueue<Action, (Instant At, long Sequence)> _events = new();
    private readonly SortedDictionary<NodeId, LightHost> _hosts = [];
    private readonly Instant[] _spellEnds = new Instant[Enum.GetValues<Spell>().Length];
    private readonly FieldWriter _writer = new();
    private readonly ModelGate _gate;
    private readonly ModelProcesses _processes;
    private Instant _now;
    private long _sequence;
    private ulong _boots;

    public DispatchWorld(ulong seed, Rules rules)
        : base(rules)
    {
        Rng = Rng.Stream(seed, "world");
        Truth = new DispatchTruth(this);
        _gate = new ModelGate(this);
        _processes = new ModelProcesses(this);
        Managers =
            [.. Enumerable.Range(1, Rng.Pick([1, 3])).Select(i => NodeId.Of($"{Datacenter}/manager-{i}"))];
        var cluster = new Topology("small", [Gate], [new(Datacenter, Managers)]);
        foreach (var manager in Managers)
            AddNode(manager, id => new ManagerNode(id, Datacenter, cluster, Config));
        foreach (var (number, cores) in ((int[])[2, 2, 4]).Index())
        {
            AddNode(
                NodeId.Of($"{Datacenter}/worker-{number + 1}"),
                id => new WorkerNode(id, Datacenter, cluster, WorkerConfig.Default(cores)));
        }

        Offer("time passes", 40, dice => PassUntil(_now + dice.Between(Duration.Zero, Second * 4)));
        Offer("a job comes", 15, () => _gate.Jobs < JobsMax, dice => _gate.Submit(Spec(dice)));
        Offer("a job is cancelled", 2, () => !_gate.IsDone, _gate.Cancel);
        Offer("the gate restarts", 2, _ => _gate.Restart());
        foreach (var spell in Enum.GetValues<Spell>())
            Offer($"{spell}", 3, dice => _spellEnds[(int)spell] = _now + (Second * dice.Between(1, 20)));
    }

    public override int Length => 70;

    public override string Settings => $"{Managers.Count} managers; workers with 2, 2 and 4 cores";

    public override Instant Now => _now;

    public IReadOnlyList<NodeId> Managers { get; }

    public Rng Rng { get; }

    public DispatchTruth Truth { get; }

    private bool IsIdle => _gate.IsDone && _hosts.Values.All(host => host.Node switch
    {
        ManagerNode manager => manager.Ledger.SlotCount == 0,
        WorkerNode worker => worker.Running.Count == 0 && worker.Finished.Count == 0,
        _ => false,
    });

    public override void Finish()
    {
        Array.Clear(_spellEnds);
        for (var limit = _now + Duration.FromMinutes(30); !IsIdle && _now < limit;) PassUntil(_now + Second);
        Rules.Require(AllEnds, IsIdle, () => _gate.IsDone ? "a node keeps an ended job" : "a job never ends");
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_sequence);
        foreach (var host in _hosts.Values) host.Node?.AddTo(ref fingerprint);
    }

    public void After(Duration delay, Action action) => _events.Enqueue(action, (_now + delay, ++_sequence));

    public bool Strikes(Spell spell) => _now < _spellEnds[(int)spell] && Rng.Chance(2, 5);

    /// <summary>Carries a message as bytes, unless a spell strikes it.</summary>
    public void Deliver(NodeId from, NodeId to, Message message)
    {
        if (Strikes(Spell.Loss)) return;
        var bytes = MessageBytes.Of(message, _writer);
        for (var copies = Strikes(Spell.Duplicates) ? 2 : 1; copies > 0; copies--)
        {
            var longest = Strikes(Spell.Delays) ? Second * 20 : Duration.FromMilliseconds(3);
            After(Rng.Between(Duration.FromMicroseconds(100), longest), () => Arrive(from, to, bytes));
        }
    }

    private static JobSpec Spec(Rng rng)
    {
        var paused = Workflow("b", 2, 0) with { Pause = Second * 3 };
        IReadOnlyList<WorkflowSpec> workflows = rng.Below(7) switch
        {
            0 => [Workflow("a")],
            1 => [Workflow("a", 4)],
            2 => [Workflow("a"), Workflow("b", 2, 0)],
            3 => [Workflow("a"), Workflow("b"), Workflow("c", 3, 0, 1)],
            4 => [.. WorkflowParts.Spread([Workflow("a")], [3])],
            5 => [.. WorkflowParts.Spread([Workflow("a"), paused], [2, 2])],
            _ => [Workflow("a", 2), Workflow("b", 2)],
        };
        return new JobSpec("job", new DatacenterChoice(1, [], []), null, null, null, null, [], workflows);
    }

    private static WorkflowSpec Workflow(string name, int cores = 1, params int[] dependsOn) => new(
        name, WorkflowKind.Exec, cores, Second * 10, Second * 5, null, null, dependsOn, null,
        new ExecSpec(["true"]), null);

    private void PassUntil(Instant until)
    {
        while (_events.TryPeek(out _, out var next) && next.At <= until)
        {
            _now = next.At;
            _events.Dequeue()();
        }

        _now = until;
    }

    private void Arrive(NodeId from, NodeId to, MessageBytes bytes)
    {
        Invariant.Holds(bytes.TryDecode(out var message));
        Rules.Trace?.Write($"    {_now} {to} <- {from} {message}\n");
        if (to == Gate) _gate.Receive(message);
        else _hosts[to].Step(new NodeInput.Received(from, message));
    }

    private Duration DrawSyncTime() => Rng.Between(
        Duration.FromMicroseconds(300), Strikes(Spell.SlowDisks) ? Second * 2 : Duration.FromMilliseconds(2));

    private void CarryOut(LightHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send: Deliver(host.Id, send.To, send.Message); break;
            case NodeEffect.SendDatagram send: Deliver(host.Id, send.To, send.Message); break;
            case NodeEffect.StartWorkload start: _processes.Start(host, start); break;
            case NodeEffect.StopWorkload stop: _processes.Stop(host, stop); break;
            case NodeEffect.Emit { Event: TelemetryEvent.AttemptEnded ended } when host.Node is ManagerNode:
                Truth.OnEnded(ended);
                break;
            case NodeEffect.RenewLease or NodeEffect.Emit: break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void AddNode(NodeId id, Func<NodeId, INode> make)
    {
        // Its clock begins anew with each start, and runs a little fast or slow.
        var (startedAt, perMille) = (_now, 0L);
        var host = _hosts[id] = new LightHost(
            id, () => new Instant((_now - startedAt).Nanoseconds / 1000 * perMille),
            () => new WallTime(1_000_000 + (_now.Nanoseconds / 1_000_000)), CarryOut)
        {
            Schedule = After,
            SyncTime = DrawSyncTime,
            ChecksInvariants = true,
        };
        Start();
        Offer($"crash {id}", 2, () => host.Node is not null, dice =>
        {
            host.Crash();
            _processes.OnCrash(host);
            After(dice.Between(Duration.FromMilliseconds(1), Second * dice.Pick([1, 30])), Start);
        });

        void Start()
        {
            (startedAt, perMille) = (_now, Rng.Between(970, 1030));
            host.Start(make(id), ++_boots, new BootId(_boots));
        }
    }
}
