using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Runs a real node of the study. Its disk takes no time, and its workloads only wait.</summary>
/// <param name="site">Index of a gate's region, or of the datacenter of another node.</param>
internal sealed class StudyHost(StudyWorld world, INode node, int site)
{
    private const long WallOrigin = 1_700_000_000_000;

    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly SortedDictionary<AttemptKey, (int Cores, Instant Since)> _workloads = [];
    private Instant _timerAt = Instant.Never;
    private long _lsn;

    public INode Node => node;

    public int Site => site;

    public bool IsGate => node is GateNode;

    /// <summary>A node that is down loses its inputs.</summary>
    public bool IsUp { get; set; }

    private WallTime Wall => new(WallOrigin + (world.Now.Nanoseconds / 1_000_000));

    public void Start()
    {
        IsUp = true;
        var seed = Rng.Draw(world.Model.Seed, "study-node", node.Id.Name);
        Step(new NodeInput.Started(RecoveredLog.Nothing, seed, new BootId(1), Wall));
    }

    public void Step(NodeInput input)
    {
        if (!IsUp) return;
        var lsn = _lsn;
        _outbox.Clear();
        node.Step(input, world.Now, _outbox);
        foreach (var effect in _outbox) CarryOut(effect);
        if (_lsn > lsn) Step(new NodeInput.Durable(_lsn));
        else ArmTimer();
    }

    private void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send:
                world.Network.Send(this, send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                world.Network.Send(this, datagram.To, datagram.Message);
                break;
            case NodeEffect.Append:
                _lsn++;
                break;
            case NodeEffect.Snapshot snapshot:
                world.At(world.Now, () => Step(new NodeInput.SnapshotDurable(snapshot.Lsn)));
                break;
            case NodeEffect.Reply reply:
                world.Users.OnReply(reply.RequestId, reply.Response);
                break;
            case NodeEffect.StartWorkload start:
                Run(start.Attempt, start.Workflow);
                break;
            case NodeEffect.StopWorkload stop:
                world.At(world.Now, () => Exit(stop.Attempt, exitCode: null));
                break;
            case NodeEffect.Emit emit:
                if (IsGate) world.Users.OnTold(emit.Event);
                break;
            case NodeEffect.RenewLease:
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void Run(AttemptKey attempt, WorkflowSpec workflow)
    {
        _workloads.Add(attempt, (workflow.Cores, world.Now));
        var job = world.Users.OnRuns(attempt.Slot.Job, site);
        var percent = Rng.Stream(world.Model.Seed, "study-own", n: (ulong)job.Number).Between(80, 120);
        var end = world.Now + (StudyModel.OwnOverhead * percent / 100) + workflow.Duration;
        world.At(end, () => Exit(attempt, exitCode: 0));
    }

    private void Exit(AttemptKey attempt, int? exitCode)
    {
        if (!_workloads.Remove(attempt, out var workload)) return;
        world.Log.Held(site, workload.Cores, workload.Since, world.Now);
        Step(new NodeInput.WorkloadExited(attempt, exitCode, AttemptStats.None, default, null));
    }

    private void ArmTimer()
    {
        var due = Instant.Later(node.NextDeadline, world.Now);
        if (due >= _timerAt) return;
        _timerAt = due;
        world.At(due, () =>
        {
            if (_timerAt != due || !IsUp) return;
            _timerAt = Instant.Never;
            if (node.NextDeadline <= due) Step(new NodeInput.Tick(Wall));
            else ArmTimer();
        });
    }
}
