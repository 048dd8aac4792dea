using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small.Dispatch;

/// <summary>A node with its disk, its processes and a clock that runs a little fast or slow.</summary>
internal sealed class DispatchHost(DispatchWorld world, NodeId id, Func<NodeId, INode> make) : LightHost
{
    private static readonly AttemptStats Stats = new(10, 1, 0, 1000, LatencyHistogram.From([(1500, 9)]), []);

    private readonly SortedDictionary<AttemptKey, Process> _processes = [];
    private Instant _startedAt;
    private long _perMille;
    private int _life;
    private Instant _armedFor = Instant.Never;

    protected override Instant Clock => new((world.Now - _startedAt).Nanoseconds / 1000 * _perMille);

    protected override WallTime Wall => new(1_000_000 + (world.Now.Nanoseconds / 1_000_000));

    protected override bool HasSlowDisk => true;

    public void Start(BootId boot)
    {
        _life++;
        _armedFor = Instant.Never;
        _startedAt = world.Now;
        _perMille = world.Rng.Between(970, 1030);
        Start(make(id), (ulong)_life, boot);
    }

    /// <summary>Ends the process and everything below it; the disk keeps what was synced.</summary>
    public override void Crash()
    {
        base.Crash();
        _life++;
        foreach (var attempt in _processes.Keys) world.Truth.OnExit(attempt);
        _processes.Clear();
    }

    protected override void Step(INode node, NodeInput input, Outbox<NodeEffect> outbox)
    {
        base.Step(node, input, outbox);
        node.CheckInvariants();
    }

    protected override void OnStepped(bool hasAppended)
    {
        if (hasAppended) Sync(LastLsn);
        Arm();
    }

    protected override void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send: world.Deliver(id, send.To, send.Message); break;
            case NodeEffect.SendDatagram send: world.Deliver(id, send.To, send.Message); break;
            case NodeEffect.Snapshot snapshot: Write(snapshot); break;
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
            if (life == _life && lsn > DurableLsn) Step(new NodeInput.Durable(lsn));
        });
    }

    private void Write(NodeEffect.Snapshot snapshot)
    {
        var life = _life;
        world.After(world.SyncTime(), () =>
        {
            if (life != _life) return;
            // It is written behind the records that it covers.
            if (snapshot.Lsn > DurableLsn) Write(snapshot);
            else Store(snapshot);
        });
    }

    private void Arm()
    {
        var deadline = Node!.NextDeadline;
        if (deadline == Instant.Never || deadline == _armedFor) return;
        _armedFor = deadline;
        var life = _life;
        var wait = Duration.Longer(deadline - Clock, Duration.Zero);
        world.After(wait + Duration.FromMicroseconds(wait.Nanoseconds / 20_000 + 1), () =>
        {
            if (life != _life || deadline != _armedFor) return;
            _armedFor = Instant.Never;
            TickIfDue();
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
