using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Coverage;

/// <summary>Records situations in the inputs and messages of nodes. Checks no rule.</summary>
public sealed class Situations() : SituationCounter(
    "situations", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly SortedKeys<int> _diedWithWork = [];
    private readonly SortedKeys<JobId> _stopped = [];
    private readonly SortedKeys<(int Place, int Life, NodeId Member)> _joined = [];
    private readonly SortedKeys<(int Place, NodeId Member)> _dead = [];
    private readonly SortedKeys<int> _lost = [];

    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        if (HasWork(host)) _diedWithWork.Add(host.Place.Index);
    }

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!_diedWithWork.Remove(host.Place.Index)) return;
        Met(host.Place.Role == NodeRole.Gate
            ? Probe.JobSurvivedCrashOfItsGate
            : Probe.SlotSurvivedCrashOfItsManager);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Started && host.IsDiskLost) _lost.Add(host.Place.Index);
        if (_lost.Contains(host.Place.Index) && host.IsWhole)
        {
            _lost.Remove(host.Place.Index);
            Met(Probe.LostDiskMadeGood);
        }

        if (verdict == NodeVerdict.Overloaded && World.Plan.Options.Has(FaultFamily.TightLimits)
            && effects.Effects.Any(IsRefusalAtLimit))
            World.Coverage.Fired(FaultFamily.TightLimits);
        if (input is not NodeInput.Received received || verdict != NodeVerdict.Duplicate) return;
        if (received.Message is Message.AttemptFinished or Message.SlotFinished) Met(Probe.ResultSentAgain);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        switch (message)
        {
            case Message.StartAttempt start:
                if (start.Attempt.Attempt > 1) Met(Probe.AttemptRetried);
                if (start.Workflow.Pause is not null) Met(Probe.WorkflowPaused);
                if (start.Workflow.Part.Count > 1)
                    Met(start.Attempt.Attempt > 1 ? Probe.PartTriedAgain : Probe.WorkflowOnSeveralWorkers);
                break;
            case Message.StopAttempt stop:
                _stopped.Add(stop.Attempt.Slot.Job);
                break;
            case Message.ManagerHeartbeat { QueuedWorkflows: > 0 }:
                Met(Probe.WorkflowQueuedForCores);
                break;
            case Message.SlotRefused:
                Met(Probe.SlotRefused);
                break;
            case Message.StartSlot { Slot.Epoch: > 1 }:
                Met(Probe.SlotMovedOn);
                break;
            case Message.StartSlot { Slot.Slot: > 0 }:
                Met(Probe.JobWithSeveralDatacenters);
                break;
            case Message.ClientAnswer { Response: ClientResponse.Pending }:
                Met(Probe.KeyPending);
                break;
            case Message.ClientCall { Hops: > 0 }:
                Met(Probe.RequestForwarded);
                break;
            default:
                break;
        }
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Emit { Event: TelemetryEvent.AttemptEnded { State: AttemptState.Lost } }:
                Met(Probe.AttemptAbandoned);
                break;
            case NodeEffect.Emit { Event: var told } when MeetMember(host, told):
                break;
            case NodeEffect.Emit { Event: TelemetryEvent.DatacenterPressed { IsPressed: true } }:
                Met(Probe.DatacenterUnderPressure);
                break;
            case NodeEffect.Emit { Event: TelemetryEvent.JobEnded { State: JobState.Failed } failed }
                when IsWithdrawn(host, failed.Job):
                Met(Probe.KeyWithdrawn);
                break;
            case NodeEffect.Emit { Event: TelemetryEvent.JobEnded { State: JobState.Cancelled } ended }:
                Met(_stopped.Contains(ended.Job) ? Probe.CancelledWhileRunning : Probe.CancelledBeforeStart);
                break;
            default:
                break;
        }
    }

    // Nodes also turn requests away while they stop or have no leader.
    private static bool IsRefusalAtLimit(NodeEffect effect) => effect switch
    {
        NodeEffect.Reply { Response: ClientResponse.Unavailable } => true,
        NodeEffect.Send { Message: Message.ClientAnswer { Response: ClientResponse.Unavailable answer } } =>
            answer.Reason.Contains("open", StringComparison.Ordinal),
        _ => false,
    };

    // Every job has a key until it is withdrawn.
    private static bool IsWithdrawn(SimHost host, JobId job) =>
        host.Node is GateNode gate && gate.Ledger.TryGet(job, out var found) && found.Key is null;

    private bool MeetMember(SimHost host, TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.MemberJoined joined:
                if (!_joined.Add((host.Place.Index, host.Life, joined.Member))) Met(Probe.RestartNoticed);
                return true;
            case TelemetryEvent.MemberPressed pressed:
                Met(pressed.IsPressed ? Probe.MemberPressed : Probe.MemberRelieved);
                return true;
            case TelemetryEvent.MemberSuspected suspected:
                _dead.Remove((host.Place.Index, suspected.Member));
                Met(Probe.MemberSuspected);
                return true;
            case TelemetryEvent.MemberDied died:
                _dead.Add((host.Place.Index, died.Member));
                Met(Probe.MemberDeclaredDead);
                return true;
            case TelemetryEvent.MemberReturned returned:
                Met(_dead.Remove((host.Place.Index, returned.Member))
                    ? Probe.DeadMemberReturned
                    : Probe.SuspicionContradicted);
                return true;
            default:
                return false;
        }
    }

    private bool HasWork(SimHost host) => host.Place.Role switch
    {
        NodeRole.Gate => World.Clients.Accepted.Values.Any(job => job.Ended is null),
        NodeRole.Manager => World.Processes.RunningCount > 0,
        NodeRole.Worker or NodeRole.Client => false,
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {host.Place.Role}"),
    };

    private void Met(Probe probe) => World.Coverage.Sometimes(probe);
}
