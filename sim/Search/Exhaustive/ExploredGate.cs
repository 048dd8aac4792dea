using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>One process of a real gate, with its disk and its clock.</summary>
internal sealed class ExploredGate : IExploredNode<GateFacts>
{
    /// <summary>Long enough to resend messages, to end a lease and to suspect the other gates.</summary>
    public static readonly Duration Jump = Duration.FromSeconds(3);

    // A gate allocates its tables when it starts, and the search starts it for every new step.
    private static readonly GateConfig Config = GateConfig.Default with
    {
        WaitersMax = 32,
        Idempotency = IdempotencyConfig.Default with { MaxEntries = 32 },
    };

    private readonly GateWorld _world;
    private readonly int _self;
    private readonly ulong _life;
    private readonly GateNode _gate;
    private readonly DurabilityGate _barrier;
    private readonly List<WalRecord> _records;
    private readonly List<NodeEffect> _held = [];
    private readonly List<NodeEffect> _posted = [];
    private readonly List<long> _unanswered = [];
    private readonly Outbox<NodeEffect> _outbox = new();
    private Instant _now = Instant.Zero;
    private long _requests;
    private long _committedBefore;

    public ExploredGate(GateWorld world, int self, ulong life, IReadOnlyList<WalRecord> disk)
    {
        (_world, _self, _life) = (world, self, life);
        _records = [.. disk];
        _barrier = new DurabilityGate(disk.Count);
        _gate = new GateNode(GateWorld.Names[self], world.Topology, Config);
        Step(new NodeInput.Started(new RecoveredLog(0, default, disk), life, new BootId(life), Wall));
        Step(new NodeInput.Received(GateWorld.Names[GateWorld.Manager], GateWorld.Heartbeat));
    }

    public IEnumerable<int> Posted => _posted.Select(LetterOf);

    public IEnumerable<VsrEntry> Applied
    {
        get
        {
            for (var op = _committedBefore + 1; op <= Replica.Commit; op++) yield return Replica.Log[op];
        }
    }

    private VsrReplica Replica => _gate.Replicas.First();

    private int Synced => (int)_barrier.DurableLsn;

    private WallTime Wall => new WallTime(1_700_000_000_000) + (_now - Instant.Zero);

    public void Happen(WorldEvent next)
    {
        _posted.Clear();
        _committedBefore = Replica.Commit;
        if (next.Kind == EventKind.Ticked) _now += Jump;
        Step(next.Kind switch
        {
            EventKind.Delivered => Receive(_world[next.Argument]),
            EventKind.Synced => Sync(),
            EventKind.Proposed => Submit(),
            EventKind.Ticked or EventKind.Woken => new NodeInput.Tick(Wall),
            _ => throw new UnreachableException($"unhandled {next}"),
        });
    }

    public void CheckInvariants() => _gate.CheckInvariants();

    public Func<IExploredNode<GateFacts>> BootAfter(int kept) =>
        () => new ExploredGate(_world, _self, _life + 1, _records[..(Synced + kept)]);

    public GateFacts Facts()
    {
        var durable = new VsrDurable();
        foreach (var record in _records.Take(Synced))
            Invariant.Holds(durable.TryReplay(GroupRecord.Decode(record.Payload.Span)!.Record));
        return new GateFacts(
            DiskLog.Of(durable), _records.Count - Synced, _gate.FenceOf(group: 0),
            [.. _gate.Ledger.All.Select(job => job.Id)],
            _gate.Ledger.Look(group: 0, GateWorld.Key).Entry?.Status == IdempotencyStatus.Committed);
    }

    public ulong Print()
    {
        var print = default(Fingerprint);
        _gate.AddTo(ref print);
        foreach (var record in _records) print.Add(record.Payload.Span);
        print.Add((long)Synced);
        foreach (var effect in _held) print.Add((long)LetterOf(effect));
        print.Add(_now);
        foreach (var request in _unanswered) print.Add(request);
        print.Add(_requests);
        return print.Value;
    }

    private static NodeInput.Received Receive(GateLetter letter) =>
        new(GateWorld.Names[letter.From], letter.Message);

    // The gate numbers its requests. So states that differ only in which client went where are one state.
    private NodeInput.ClientRequested Submit()
    {
        _unanswered.Add(++_requests);
        return new NodeInput.ClientRequested(_requests, GateWorld.Submission);
    }

    private NodeInput.Durable Sync()
    {
        _barrier.OnDurable(_records.Count);
        _held.Clear();
        while (_barrier.TryRelease(out var released)) CarryOut(released);
        return new NodeInput.Durable(_records.Count);
    }

    private void Step(NodeInput input)
    {
        _outbox.Clear();
        _gate.Step(input, _now, _outbox);
        for (var i = 0; i < _outbox.Count; i++)
        {
            if (_barrier.Offer(_outbox[i])) CarryOut(_outbox[i]);
            else _held.Add(_outbox[i]);
        }
    }

    private void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            // Gossip only gives hints, and never arrives in this world.
            case NodeEffect.Send { Message: Message.Membership or Message.DebitsTold }:
            case NodeEffect.SendDatagram or NodeEffect.Emit:
                break;
            case NodeEffect.Send:
                _posted.Add(effect);
                break;
            case NodeEffect.Reply reply:
                Invariant.Holds(_unanswered.Remove(reply.RequestId));
                _posted.Add(effect);
                break;
            case NodeEffect.Append append:
                _records.Add(append.Record);
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private int LetterOf(NodeEffect effect) => effect switch
    {
        NodeEffect.Send send => _world.NumberOf(_self, Array.IndexOf(GateWorld.Names, send.To), send.Message),
        NodeEffect.Reply reply => _world.NumberOf(
            _self, GateWorld.Client, new Message.ClientAnswer(reply.RequestId, reply.Response)),
        _ => throw new UnreachableException($"unhandled {effect}"),
    };
}

/// <summary>What the model needs to know about a gate.</summary>
/// <param name="LedView">The view that it leads; 0 if it does not lead.</param>
/// <param name="Jobs">The jobs in its ledger.</param>
internal sealed record GateFacts(DiskLog Disk, int Unsynced, long LedView, JobId[] Jobs, bool IsKeyCommitted);
