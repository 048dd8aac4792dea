using System.Diagnostics;
using Hyperscale.Det.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Wire;
using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>The host of one node whose every turn Coyote chooses: arrivals, syncs, passing time, crashes.
/// </summary>
[OnEventDoAction(typeof(NodeEvents.Started), nameof(Start))]
[OnEventDoAction(typeof(NodeEvents.Arrived), nameof(OnArrived))]
[OnEventDoAction(typeof(NodeEvents.Synced), nameof(OnSynced))]
[OnEventDoAction(typeof(NodeEvents.TimePassed), nameof(OnTimePassed))]
[OnEventDoAction(typeof(NodeEvents.Crashed), nameof(OnCrashed))]
[OnEventDoAction(typeof(NodeEvents.Asked), nameof(OnAsked))]
[OnEventDoAction(typeof(NodeEvents.WorkloadEnded), nameof(OnWorkloadEnded))]
internal sealed class NodeActor : Actor
{
    private const long WallOrigin = 1_700_000_000_000;

    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly FieldWriter _writer = new();
    private readonly List<WalRecord> _unsynced = [];
    private readonly SortedSet<AttemptKey> _workloads = [];
    private readonly List<TelemetryEvent> _told = [];

    // The tick until which gossip to a node is held up.
    private readonly Dictionary<NodeId, int> _gossipAt = [];
    private Cluster _cluster = null!;
    private NodeId _id;
    private INode _node = null!;
    private DurabilityGate _gate = null!;
    private Instant _now = Instant.Zero;
    private int _life;
    private bool _awaitsSync;

    private List<WalRecord> Disk => _cluster.Disks[_id];

    private ClusterSetup Setup => _cluster.Setup;

    private BootId Boot => new((ulong)_life);

    private WallTime Wall => new(WallOrigin + (_now.Nanoseconds / 1_000_000));

    protected override Task OnInitializeAsync(Event initialEvent)
    {
        var begun = (NodeEvents.Begun)initialEvent;
        (_cluster, _id) = (begun.Cluster, begun.Id);
        return Task.CompletedTask;
    }

    // The report of a broken rule is its text alone. Coyote reports other exceptions with their stack.
    protected override OnExceptionOutcome OnException(Exception ex, string methodName, Event e)
    {
        var isRule = ex is InvariantViolationException or ObservedViolationException;
        Assert(!isRule, "{0}: {1}", _id, ex.Message);
        return OnExceptionOutcome.ThrowException;
    }

    private void Start()
    {
        _life++;
        _unsynced.Clear();
        _workloads.Clear();
        _told.Clear();
        _awaitsSync = false;
        _node = _cluster.Create(_id);
        _gate = new DurabilityGate(Disk.Count);
        var recovered = new RecoveredLog(0, default, [.. Disk]);
        Step(new NodeInput.Started(recovered, (ulong)_life, Boot, Wall));
    }

    private void OnArrived(Event e)
    {
        // Nobody listens there yet.
        if (_life == 0) return;
        var arrived = (NodeEvents.Arrived)e;
        Assert(MessageCodec.TryDecode(arrived.Bytes, out var message, out var fault), fault);
        if (_cluster.Bug is { } bug) message = bug.Change(new Receiver(_node, Boot, _told), message!);
        if (message is not null) Step(new NodeInput.Received(arrived.From, message));
    }

    private void OnSynced(Event e)
    {
        if (((NodeEvents.Synced)e).Life != _life) return;
        _awaitsSync = false;
        Disk.AddRange(_unsynced);
        _unsynced.Clear();
        _gate.OnDurable(Disk.Count);
        while (_gate.TryRelease(out var released)) CarryOut(released);
        Step(new NodeInput.Durable(Disk.Count));
    }

    private void OnTimePassed(Event e)
    {
        var passed = (NodeEvents.TimePassed)e;
        if (_node.NextDeadline <= passed.Until)
        {
            _now = Instant.Later(_now, _node.NextDeadline);
            Step(new NodeInput.Tick(Wall));
        }

        SendEvent(passed.Clock, new ClockActor.Next());
    }

    private void OnCrashed()
    {
        if (_life == 0) return;
        Disk.AddRange(_unsynced.Take(RandomInteger(_unsynced.Count + 1)));
        Start();
    }

    private void OnAsked(Event e)
    {
        var asked = (NodeEvents.Asked)e;
        Step(new NodeInput.ClientRequested(asked.RequestId, asked.Request));
    }

    private void OnWorkloadEnded(Event e)
    {
        var ended = (NodeEvents.WorkloadEnded)e;
        if (ended.Life != _life || !_workloads.Remove(ended.Attempt)) return;
        Step(new NodeInput.WorkloadExited(ended.Attempt, ended.ExitCode, RunStats.None, default, null));
    }

    private void Step(NodeInput input)
    {
        _cluster.Story?.WriteLine($"{_now} {_id} <- {Describe(input)}");
        _outbox.Clear();
        _node.Step(input, _now, _outbox);
        _node.CheckInvariants();
        if (_node is ManagerNode manager) _cluster.Observer.Budgets.OnLedger(manager.Ledger);
        if (_node is GateNode keeper) _cluster.Observer.OnLedger(keeper.Ledger);
        foreach (var effect in _outbox.Effects.ToList())
            if (_gate.Offer(effect)) CarryOut(effect);
        if (_unsynced.Count > 0 && !_awaitsSync)
        {
            _awaitsSync = true;
            SendEvent(Id, new NodeEvents.Synced(_life));
        }

        _cluster.Due[_id] = _node.NextDeadline;
    }

    private void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send:
                Deliver(send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                Deliver(datagram.To, datagram.Message);
                break;
            case NodeEffect.Append append:
                _unsynced.Add(append.Record);
                break;
            case NodeEffect.Reply reply:
                _cluster.Observer.OnReply(reply.RequestId, reply.Response);
                break;
            case NodeEffect.StartWorkload start:
                _cluster.Observer.OnStarted(start.Attempt);
                _workloads.Add(start.Attempt);
                SendEvent(Id, new NodeEvents.WorkloadEnded(
                    start.Attempt, _life, RandomInteger(Setup.ExitCodes)));
                break;
            case NodeEffect.StopWorkload stop:
                SendEvent(Id, new NodeEvents.WorkloadEnded(stop.Attempt, _life, 128 + 15));
                break;
            case NodeEffect.RenewLease:
                break;
            case NodeEffect.Emit emit:
                OnTold(emit.Event);
                break;
            case NodeEffect.Snapshot:
                Assert(false, "so short a run needs no snapshot");
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }

        if (Setup.CrashesAfter(effect)) CrashSoon();
        // Until the gate leads its group its ledger may lack what is in the log.
        if (_node is GateNode { LedGroups.Count: > 0 } gate)
            _cluster.Observer.OnLedger(gate);
    }

    private void OnTold(TelemetryEvent told)
    {
        _cluster.Story?.WriteLine($"{_now} {_id} -> {told}");
        _cluster.Observer.OnTold(_id, told);
        _told.Add(told);
        if (told is TelemetryEvent.JobAccepted accepted && Setup.CancelTicks > 0) Cancel(accepted.Job);
        if (told is TelemetryEvent.GroupLed { IsLed: true } && _cluster.Observer.Accepted > 0
            && _cluster.LaterRepeats.TryDequeue(out var repeat))
            SendEvent(_cluster.Actors[Cluster.Client], repeat);
    }

    private void CrashSoon()
    {
        if (!_cluster.Victims.Contains(_id) || !_cluster.MayCrash) return;
        _cluster.CrashesLeft--;
        SendEvent(Id, new NodeEvents.Crashed());
    }

    private void Cancel(JobId job) => _cluster.Delay(
        Cluster.Client, _cluster.Ask(new ClientRequest.CancelJob(job)), RandomInteger(Setup.CancelTicks));

    /// <summary>Each message may be lost, come twice, or come late.</summary>
    private void Deliver(NodeId to, Message message)
    {
        _writer.Clear();
        MessageCodec.Encode(message, _writer);
        var arrived = new NodeEvents.Arrived(_id, _writer.ToArray());
        if (_cluster.IsHealed)
        {
            SendEvent(_cluster.Actors[to], arrived);
            return;
        }

        var fate = RandomInteger(16);
        if (fate == 0) return;
        if (Setup.GossipTicks > 0 && IsGossip(message))
        {
            _cluster.Delay(to, arrived, GossipDelayTo(to));
            return;
        }

        var isOnlyLate = fate < 3;
        if (!isOnlyLate) SendEvent(_cluster.Actors[to], arrived);
        if (fate < 3 + Setup.LateCopies) _cluster.Delay(to, arrived, RandomInteger(Setup.LateTicks));
    }

    /// <summary>Gossip to a node stalls for a while, and then arrives out of order.</summary>
    private int GossipDelayTo(NodeId to)
    {
        if (_gossipAt.GetValueOrDefault(to) <= _cluster.Ticks)
            _gossipAt[to] = _cluster.Ticks + RandomInteger(Setup.GossipTicks);
        return _gossipAt[to] - _cluster.Ticks + RandomInteger(Setup.LateTicks);
    }

    private static bool IsGossip(Message message) => message
        is Message.Membership or Message.ResourcesGossiped or Message.DebitsTold or Message.ManagerHeartbeat;

    private static string Describe(NodeInput input) => input switch
    {
        NodeInput.Received received => $"{received.Message.GetType().Name} from {received.From}",
        NodeInput.ClientRequested asked => $"{asked.Request.GetType().Name}, request {asked.RequestId}",
        _ => input.GetType().Name,
    };
}
