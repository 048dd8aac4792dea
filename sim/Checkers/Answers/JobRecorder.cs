using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>Writes the <see cref="JobHistory"/> of each job, and notes when nodes were out of order. It
/// judges nothing.</summary>
public abstract class JobRecorder(string name)
    : Checker(name, CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly SortedMap<JobId, JobHistory> _jobs = [];
    private readonly List<(SimHost Worker, Instant From, Instant Until)> _absences = [];
    private readonly Dictionary<string, int> _terms = [];
    private readonly HashSet<string> _loadStops = [];

    internal JobHistory GetHistory(JobId job) => _jobs.GetValueOrDefault(job) ?? (_jobs[job] = new());

    /// <summary>Counts the leaders that a datacenter has had. The empty name stands for the gates. A new
    /// leader has only what its ledger has.</summary>
    internal int GetTerm(string datacenter) => _terms.GetValueOrDefault(datacenter);

    /// <summary>Whether an operator has run <c>stop-load</c> on a host of the datacenter.</summary>
    internal bool HasLoadStop(string datacenter) => _loadStops.Contains(datacenter);

    /// <summary>Whether a worker was down, was stopping or had no lease at some time in between.</summary>
    internal bool WasAbsent(SimHost worker, Instant from, Instant until) =>
        !worker.IsRunning && until >= World.Now
        || (FindLapse(worker) is { } since && since <= until)
        || _absences.Exists(one => one.Worker == worker && one.From <= until && one.Until >= from);

    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        if (host.Place.Role == NodeRole.Worker)
            _absences.Add((host, FindLapse(host) ?? World.Now, World.Now));
        if (host.Place.Role == NodeRole.Gate) _terms[""] = GetTerm("") + 1;
    }

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.CancelJob cancel) GetHistory(cancel.Job).IsCancelAsked = true;
    }

    public override void OnProcessStarted(SimProcess process) =>
        Get(process.Attempt).StartedAt = process.Host.LocalNow;

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        // The same step can end the job, and that end is judged at once.
        foreach (var effect in effects)
            if (effect is NodeEffect.Emit(TelemetryEvent.LateResult late)) Get(late.Slot).IsLate = true;
        switch (input)
        {
            case NodeInput.Received(_, var message):
                OnMessage(host, message, verdict == NodeVerdict.Accepted);
                break;
            case NodeInput.StopAsked asked when host.Place.Role == NodeRole.Worker:
                _absences.Add((host, World.Now, World.Now + asked.Within));
                break;
            case NodeInput.ClientRequested(_, ClientRequest.GetCluster { Drain.StopsLoad: true }):
                _loadStops.Add(host.Place.Datacenter);
                break;
            default:
                break;
        }
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        switch (message)
        {
            case Message.ReserveSlot reserve:
                GetHistory(reserve.Slot.Job).Spec ??= reserve.Spec;
                Get(reserve.Slot);
                break;
            case Message.SlotReserved reserved:
                Get(reserved.Slot).ReservedAt = Instant.Sooner(Get(reserved.Slot).ReservedAt, World.Now);
                break;
            case Message.StartSlot start:
                Get(start.Slot).StartedAt = Instant.Sooner(Get(start.Slot).StartedAt, World.Now);
                break;
            case Message.StartAttempt start:
                Get(start.Attempt).OfferedAt = Instant.Sooner(Get(start.Attempt).OfferedAt, World.Now);
                break;
            case Message.AttemptRefused refused: Get(refused.Attempt).IsRefused = true; break;
            case Message.AttemptFinished finished: Get(finished.Attempt).Finished ??= finished.Outcome; break;
            case Message.RetryAsked asked: GetHistory(asked.Attempt.Slot.Job).Asked.Add(asked.Attempt); break;
            case Message.RetryAnswered { Decision: RetryDecision.Granted } answer:
                GetHistory(answer.Attempt.Slot.Job).Granted.Add(answer.Attempt);
                break;
            case Message.SlotFinished finished: Get(finished.Slot).Finished = finished.Outcome; break;
            default: break;
        }
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.RenewLease when FindLapse(host) is { } since:
                _absences.Add((host, since, World.Now));
                break;
            case NodeEffect.StopWorkload stop: Get(stop.Attempt).StoppedAt ??= host.LocalNow; break;
            case NodeEffect.Emit(TelemetryEvent.ResourceKilled kill):
                Get(kill.Attempt).IsKilledByGuard = true;
                break;
            case NodeEffect.Emit(TelemetryEvent.RetryGranted grant):
                Get(grant.Attempt).IsGranted = true;
                break;
            case NodeEffect.Emit(TelemetryEvent.GroupLed):
                _terms[host.Place.Datacenter] = GetTerm(host.Place.Datacenter) + 1;
                break;
            default:
                break;
        }
    }

    private AttemptHistory Get(AttemptKey attempt) => GetHistory(attempt.Slot.Job)[attempt];

    private SlotHistory Get(SlotKey slot) => GetHistory(slot.Job)[slot];

    private void OnMessage(SimHost host, Message message, bool isTaken)
    {
        switch (message)
        {
            case Message.StartAttempt start:
                Get(start.Attempt).ArrivedAt = Instant.Sooner(Get(start.Attempt).ArrivedAt, World.Now);
                break;
            // An entry on its way may be the one that gives the attempt up.
            case Message.AttemptProgressed told when isTaken && host.Node is ManagerNode { Leads: true }
                && !IsBusy(host):
                Get(told.Attempt).Heard = (told.Stats.Requests, GetTerm(host.Place.Datacenter));
                break;
            case Message.SlotProgressed told when isTaken:
                var requests = told.Workflows.Sum(one => one.Stats.Requests);
                Get(told.Slot).Taken.Add((World.Now, requests, GetTerm(""), IsBusy(host)));
                CountWait(told);
                break;
            case Message.SlotFinished finished when isTaken: Get(finished.Slot).IsTaken = true; break;
            default: break;
        }
    }

    private void CountWait(Message.SlotProgressed told)
    {
        var slot = Get(told.Slot);
        if (slot.WaitsSince is { } since && GetHistory(told.Slot.Job).EndedAt == Instant.Never)
            slot.Waited += World.Now - since;
        var waits = told.Workflows.Any(workflow => workflow.Phase == WorkflowPhase.Queued);
        slot.WaitsSince = waits ? World.Now : null;
    }

    private static bool IsBusy(SimHost host) => host.Replicas.Any(replica => replica.Op > replica.Commit);

    /// <summary>Since when the worker has had no lease; null if it has one.</summary>
    private Instant? FindLapse(SimHost worker) =>
        worker.LocalNow - World.Processes.GetLeaseEnd(worker) is var over && over >= Duration.Zero
            ? World.Now - (over * 11 / 10)
            : null;
}
