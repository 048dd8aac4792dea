using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Sim.Search.Small.Dispatch;

/// <summary>A node with its disk, its processes and a clock that runs a little fast or slow.</summary>
internal sealed class DispatchHost(DispatchWorld world, NodeId id, Func<NodeId, INode> make)
{
    private static readonly AttemptStats Stats = new(10, 1, 0, 1000, LatencyHistogram.From([(1500, 9)]), []);

    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly List<WalRecord> _records = [];
    private readonly SortedDictionary<AttemptKey, Process> _processes = [];
    private RecoveredLog _snapshot = RecoveredLog.Nothing;
    private DurabilityGate _gate = new(0);
    private Instant _startedAt;
    private long _perMille;
    private int _life;

    public INode? Node { get; private set; }

    private long LastLsn => _snapshot.SnapshotLsn + _records.Count;

    private Instant Clock => new((world.Now - _startedAt).Nanoseconds / 1000 * _perMille);

    private WallTime Wall => new(1_000_000 + (world.Now.Nanoseconds / 1_000_000));

    public void Start(BootId boot)
    {
        _life++;
        _startedAt = world.Now;
        _perMille = world.Rng.Between(970, 1030);
        _gate = new DurabilityGate(LastLsn);
        Node = make(id);
        Step(new NodeInput.Started(_snapshot with { Records = [.. _records] }, (ulong)_life, boot, Wall));
    }

    /// <summary>Ends the process and everything below it; the disk keeps what was synced.</summary>
    public void Crash()
    {
        Node = null;
        _life++;
        _records.RemoveRange(
            (int)(_gate.DurableLsn - _snapshot.SnapshotLsn), (int)(LastLsn - _gate.DurableLsn));
        foreach (var attempt in _processes.Keys) world.Truth.OnExit(attempt);
        _processes.Clear();
    }

    public void Step(NodeInput input)
    {
        if (Node is null) return;
        if (input is NodeInput.Durable durable) Release(durable.Lsn);
        _outbox.Clear();
        Node.Step(input, Clock, _outbox);
        Node.CheckInvariants();
        var before = _gate.AppendedLsn;
        foreach (var effect in _outbox.Effects.ToList())
            if (_gate.Offer(effect)) CarryOut(effect);
        if (_gate.AppendedLsn > before) Sync(_gate.AppendedLsn);
        Arm();
    }

    private void Release(long lsn)
    {
        _gate.OnDurable(lsn);
        while (_gate.TryRelease(out var released)) CarryOut(released);
    }

    private void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send: world.Deliver(id, send.To, send.Message); break;
            case NodeEffect.Append append: _records.Add(append.Record); break;
            case NodeEffect.Snapshot snapshot: Store(snapshot); break;
            case NodeEffect.StartWorkload start: StartWorkload(start); break;
            case NodeEffect.StopWorkload stop: StopWorkload(stop); break;
            case NodeEffect.Emit { Event: TelemetryEvent.AttemptEnded ended } when Node is ManagerNode:
                world.Truth.OnEnded(ended);
                break;
            case NodeEffect.RenewLease or NodeEffect.Emit: break;
            default: throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void Sync(long lsn)
    {
        var life = _life;
        world.After(world.SyncTime(), () =>
        {
            if (life == _life && lsn > _gate.DurableLsn) Step(new NodeInput.Durable(lsn));
        });
    }

    private void Store(NodeEffect.Snapshot snapshot)
    {
        var life = _life;
        world.After(world.SyncTime(), () =>
        {
            if (life != _life) return;
            // It is written behind the records that it covers.
            if (snapshot.Lsn > _gate.DurableLsn)
            {
                Store(snapshot);
                return;
            }

            _records.RemoveRange(0, (int)(snapshot.Lsn - _snapshot.SnapshotLsn));
            _snapshot = new RecoveredLog(snapshot.Lsn, snapshot.State, []);
            Step(new NodeInput.SnapshotDurable(snapshot.Lsn));
        });
    }

    private void Arm()
    {
        var deadline = Node!.NextDeadline;
        if (deadline == Instant.Never) return;
        var life = _life;
        var wait = Duration.Longer(deadline - Clock, Duration.Zero);
        world.After(wait + Duration.FromMicroseconds(wait.Nanoseconds / 20_000 + 1), () =>
        {
            if (life == _life && Node!.NextDeadline <= Clock) Step(new NodeInput.Tick(Wall));
        });
    }

    private void StartWorkload(NodeEffect.StartWorkload start)
    {
        world.Truth.OnStart(start.Attempt, id);
        _processes.Add(start.Attempt, new Process(IsStubborn: world.Rng.Chance(1, 10)));
        if (world.Rng.Chance(1, 20)) return;
        var exitCode = world.Rng.Chance(1, 10) ? 3 : 0;
        Exit(start.Attempt, start.Workflow.Duration, exitCode);
        var life = _life;
        world.After(Duration.FromSeconds(1), () =>
        {
            if (life == _life && _processes.ContainsKey(start.Attempt))
                Step(new NodeInput.WorkloadReported(start.Attempt, Stats));
        });
    }

    private void StopWorkload(NodeEffect.StopWorkload stop)
    {
        if (stop.Signal == WorkloadSignal.Terminate && _processes[stop.Attempt].IsStubborn) return;
        Exit(stop.Attempt, Duration.FromMilliseconds(20), 143);
    }

    private void Exit(AttemptKey attempt, Duration after, int exitCode)
    {
        var life = _life;
        world.After(after, () =>
        {
            if (life != _life || !_processes.Remove(attempt)) return;
            world.Truth.OnExit(attempt, exitCode);
            Step(new NodeInput.WorkloadExited(attempt, exitCode, Stats, default, null));
        });
    }

    private sealed record Process(bool IsStubborn);
}
