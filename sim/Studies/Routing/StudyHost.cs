using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Runs a real node of the study. Its disk takes no time, and its workloads only wait.</summary>
/// <param name="site">Index of a gate's region, or of the datacenter of another node.</param>
internal sealed class StudyHost(StudyWorld world, INode node, int site) : LightHost
{
    private const long WallOrigin = 1_700_000_000_000;

    private readonly SortedDictionary<AttemptKey, (int Cores, Instant Since)> _workloads = [];
    private Instant _timerAt = Instant.Never;

    public NodeId Id => node.Id;

    public int Site => site;

    public bool IsGate => node is GateNode;

    protected override Instant Clock => world.Now;

    protected override WallTime Wall => new(WallOrigin + (world.Now.Nanoseconds / 1_000_000));

    public void Start() => Start(node, Rng.Draw(world.Model.Seed, "study-node", Id.Name), new BootId(1));

    public void CheckInvariants() => node.CheckInvariants();

    protected override void OnStepped(bool hasAppended) => ArmTimer();

    protected override void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send:
                world.Network.Send(this, send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                world.Network.Send(this, datagram.To, datagram.Message);
                break;
            case NodeEffect.Snapshot snapshot:
                world.At(world.Now, () => Store(snapshot));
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
            if (_timerAt != due || Node is null) return;
            _timerAt = Instant.Never;
            if (!TickIfDue()) ArmTimer();
        });
    }
}
