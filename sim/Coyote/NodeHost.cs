using System.Diagnostics;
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

/// <summary>Who decides what happens next.</summary>
internal interface ITurns
{
    /// <summary>A number below <paramref name="count"/>.</summary>
    int Choose(int count);

    void Post(NodeId to, Event e);
}

/// <summary>Runs one node: arrivals, syncs, passing time, crashes.</summary>
internal sealed class NodeHost(Cluster cluster, NodeId id, ITurns turns)
{
    private const long WallOrigin = 1_700_000_000_000;

    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly FieldWriter _writer = new();
    private readonly SortedSet<AttemptKey> _workloads = [];
    private readonly List<TelemetryEvent> _told = [];

    // The tick until which gossip to a node is held up.
    private readonly Dictionary<NodeId, int> _gossipAt = [];
    private INode _node = null!;
    private DurabilityGate _gate = null!;
    private Instant _now = Instant.Zero;
    private int _life;
    private bool _awaitsSync;

    private NodeDisk Disk => cluster.Disks[id];

    private ClusterSetup Setup => cluster.Setup;

    private BootId Boot => new((ulong)_life);

    private WallTime Wall => new(WallOrigin + (_now.Nanoseconds / 1_000_000));

    public void Handle(Event e)
    {
        switch (e)
        {
            case NodeEvents.Started: Start(); break;
            case NodeEvents.Arrived arrived: OnArrived(arrived); break;
            case NodeEvents.Synced synced: OnSynced(synced); break;
            case NodeEvents.TimePassed passed: OnTimePassed(passed); break;
            case NodeEvents.Crashed: OnCrashed(); break;
            case NodeEvents.Asked asked: OnAsked(asked); break;
            case NodeEvents.WorkloadEnded ended: OnWorkloadEnded(ended); break;
            default: throw new UnreachableException($"unhandled {e}");
        }
    }

    private void Start()
    {
        _life++;
        _workloads.Clear();
        _told.Clear();
        _awaitsSync = false;
        _node = cluster.Create(id);
        var recovered = Disk.Open();
        _gate = new DurabilityGate(recovered.LastLsn);
        Step(new NodeInput.Started(recovered, (ulong)_life, Boot, Wall));
    }

    private void OnArrived(NodeEvents.Arrived arrived)
    {
        // Nobody listens there yet.
        if (_life == 0 || cluster.IsCut(id) || cluster.IsCut(arrived.From)) return;
        Observer.Holds(MessageCodec.TryDecode(arrived.Bytes, out var message, out var fault), fault);
        if (cluster.Bug is { } bug) message = bug.Change(new Receiver(_node, Boot, _told), message!);
        if (message is not null) Step(new NodeInput.Received(arrived.From, message));
    }

    private void OnSynced(NodeEvents.Synced synced)
    {
        if (synced.Life != _life) return;
        _awaitsSync = false;
        var snapshot = Disk.Sync(Disk.UnsyncedCount);
        var lsn = Disk.LastLsn;
        _gate.OnDurable(lsn);
        while (_gate.TryRelease(out var released)) CarryOut(released);
        Step(new NodeInput.Durable(lsn));
        if (snapshot is { } covered) Step(new NodeInput.SnapshotDurable(covered));
    }

    private void OnTimePassed(NodeEvents.TimePassed passed)
    {
        if (_node.NextDeadline > passed.Until) return;
        _now = Instant.Later(_now, _node.NextDeadline);
        Step(new NodeInput.Tick(Wall));
    }

    private void OnCrashed()
    {
        if (_life == 0) return;
        Disk.Sync(turns.Choose(Disk.UnsyncedCount + 1));
        if (Setup.LosesDisks && turns.Choose(2) == 0 && cluster.Replicas.CanSpare(id))
        {
            Disk.Lose();
            cluster.DisksLost++;
        }

        Start();
    }

    private void OnAsked(NodeEvents.Asked asked) =>
        Step(new NodeInput.ClientRequested(asked.RequestId, asked.Request));

    private void OnWorkloadEnded(NodeEvents.WorkloadEnded ended)
    {
        if (ended.Life != _life || !_workloads.Remove(ended.Attempt)) return;
        var stats = RunStats.None with { BytesReceived = BudgetObserver.BytesOf(ended.Attempt) };
        Step(new NodeInput.WorkloadExited(ended.Attempt, ended.ExitCode, stats, default, null));
    }

    private void Step(NodeInput input)
    {
        cluster.Story?.WriteLine($"{_now} {id} <- {Describe(input)}");
        _outbox.Clear();
        _node.Step(input, _now, _outbox);
        _node.CheckInvariants();
        if (_node is IReplicaNode replicated) cluster.Replicas.OnStep(id, input, replicated);
        if (_node is ManagerNode manager) cluster.Observer.Budgets.OnLedger(manager.Ledger);
        if (_node is GateNode keeper) cluster.Observer.OnLedger(keeper.Ledger);
        foreach (var effect in _outbox.Effects.ToList())
            if (_gate.Offer(effect)) CarryOut(effect);
        if (Disk.HasUnsynced && !_awaitsSync)
        {
            _awaitsSync = true;
            turns.Post(id, new NodeEvents.Synced(_life));
        }

        cluster.Due[id] = _node.NextDeadline;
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
            case NodeEffect.Append or NodeEffect.Snapshot:
                Disk.Write(effect);
                break;
            case NodeEffect.Reply reply:
                cluster.Observer.OnReply(reply.RequestId, reply.Response);
                break;
            case NodeEffect.StartWorkload start:
                cluster.Observer.OnStarted(start.Attempt);
                _workloads.Add(start.Attempt);
                turns.Post(id, new NodeEvents.WorkloadEnded(
                    start.Attempt, _life, turns.Choose(Setup.ExitCodes)));
                break;
            case NodeEffect.StopWorkload stop:
                turns.Post(id, new NodeEvents.WorkloadEnded(stop.Attempt, _life, 128 + 15));
                break;
            case NodeEffect.RenewLease:
                break;
            case NodeEffect.Emit emit:
                OnTold(emit.Event);
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }

        if (Setup.CrashesAfter(effect)) CrashSoon();
        // Until the gate leads its group its ledger may lack what is in the log.
        if (_node is GateNode { LedGroups.Count: > 0 } gate)
            cluster.Observer.OnLedger(gate);
    }

    private void OnTold(TelemetryEvent told)
    {
        cluster.Story?.WriteLine($"{_now} {id} -> {told}");
        cluster.Observer.OnTold(id, told);
        _told.Add(told);
        if (told is TelemetryEvent.JobAccepted accepted && Setup.CancelTicks > 0) Cancel(accepted.Job);
        if (told is TelemetryEvent.GroupLed { IsLed: true } && cluster.Observer.Accepted > 0
            && cluster.LaterRepeats.TryDequeue(out var repeat))
            turns.Post(Cluster.Client, repeat);
    }

    private void CrashSoon()
    {
        if (!cluster.Victims.Contains(id) || !cluster.MayCrash) return;
        cluster.CrashesLeft--;
        turns.Post(id, new NodeEvents.Crashed());
    }

    private void Cancel(JobId job) => cluster.Delay(
        Cluster.Client, cluster.Ask(new ClientRequest.CancelJob(job)), turns.Choose(Setup.CancelTicks));

    /// <summary>Each message may be lost, come twice, or come late.</summary>
    private void Deliver(NodeId to, Message message)
    {
        _writer.Clear();
        MessageCodec.Encode(message, _writer);
        var arrived = new NodeEvents.Arrived(id, _writer.ToArray())
        {
            IsPeriodic = IsGossip(message) || message is Message.ReplicaHeartbeat or Message.WorkerHeartbeat
                or Message.ReplicaHeartbeatAnswered or Message.HeartbeatAnswered,
        };
        if (cluster.IsHealed)
        {
            turns.Post(to, arrived);
            return;
        }

        var fate = turns.Choose(16);
        if (fate == 0) return;
        if (Setup.GossipTicks > 0 && IsGossip(message))
        {
            cluster.Delay(to, arrived, GossipDelayTo(to));
            return;
        }

        var isOnlyLate = fate < 3;
        if (!isOnlyLate) turns.Post(to, arrived);
        if (fate < 3 + Setup.LateCopies) cluster.Delay(to, arrived, turns.Choose(Setup.LateTicks));
    }

    /// <summary>Gossip to a node stalls for a while, and then arrives out of order.</summary>
    private int GossipDelayTo(NodeId to)
    {
        if (_gossipAt.GetValueOrDefault(to) <= cluster.Ticks)
            _gossipAt[to] = cluster.Ticks + turns.Choose(Setup.GossipTicks);
        return _gossipAt[to] - cluster.Ticks + turns.Choose(Setup.LateTicks);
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
