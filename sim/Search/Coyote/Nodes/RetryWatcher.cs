using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Tells the monitors of budgets which processes are retries, and which retries are owed.</summary>
/// <remarks>It reads the job file, the processes and what people did. From messages it takes only which file
/// a job has. So no wrong message can raise a budget, declare a retry free, or excuse a missing one.
/// </remarks>
internal sealed class RetryWatcher(Promises promises)
    : Checker("retries", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly Dictionary<string, JobSpec> _submitted = [];
    private readonly Dictionary<JobId, JobSpec> _files = [];
    private readonly List<SimProcess> _processes = [];
    private readonly List<AttemptKey> _owed = [];
    private readonly HashSet<JobId> _cancelled = [];

    // A node that is asked to stop hands its work over for free.
    private readonly List<SimHost> _askedToStop = [];

    // Attempts can then be lost before they have a process, and nobody can count them from outside.
    private bool _wasWorkerAbsent;

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.SubmitJob submit) _submitted[submit.Spec.Name] = submit.Spec;
        if (request is ClientRequest.CancelJob cancel) _cancelled.Add(cancel.Job);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ReserveSlot reserve && _submitted.TryGetValue(reserve.Spec.Name, out var file))
            _files[reserve.Slot.Job] = file;
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.StopAsked) _askedToStop.Add(host);
    }

    public override void OnEnded(SimHost host, CrashExtent extent) =>
        _wasWorkerAbsent |= host.Place.Role == NodeRole.Worker;

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.RenewLease || _files.Count == 0) return;
        _wasWorkerAbsent |= host.LocalNow >= World.Processes.GetLeaseEnd(host);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        // The steps before and after a load are jobs of their own.
        if (process.Workflow.IsOnce) return;
        var attempt = process.Attempt;
        var (total, cap) = GetBudgets(attempt.Slot.Job);
        var before = _processes.FindAll(earlier => IsSameLoad(earlier, process));
        _processes.Add(process);

        var inSlot = before.Where(earlier => earlier.Attempt.Slot == attempt.Slot);
        var retries = inSlot.Count(earlier => !_askedToStop.Contains(earlier.Host));
        if (retries > 0)
            promises.Tell(new RetriesKeepBudget.Started(attempt with { Attempt = retries + 1 }, total, cap));
        if (before is [.., var last] && last.Attempt.Slot != attempt.Slot && !WasDrained(last.Host))
            promises.Tell(new RetriesKeepBudget.Moved(last.Attempt.Slot, total, cap));
        Settle(owed => (owed.Slot, owed.Workflow) == (attempt.Slot, attempt.Workflow), "starts");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Workflow.IsOnce || !HasFailed(process)) return;
        var retry = process.Attempt with { Attempt = process.Attempt.Attempt + 1 };
        _owed.Add(retry);
        promises.Tell(new GrantedRetryStarts.Granted(retry));
    }

    public override void OnEnd() => Settle(owed => MayEndEarly(owed.Slot.Job), "is no longer owed");

    private static bool HasFailed(SimProcess process) =>
        process is { Behaviour.Fate: WorkloadFate.Fails, ExitCode: SimProcess.Failed, IsStopped: false };

    private static bool IsSameLoad(SimProcess first, SimProcess second) =>
        first.Attempt.Slot.Job == second.Attempt.Slot.Job && first.Attempt.Workflow == second.Attempt.Workflow
        && GetPart(first) == GetPart(second);

    private static int GetPart(SimProcess process) =>
        process.Workflow.LoadPart?.Index ?? process.Attempt.Slot.Slot;

    private (int Total, int Cap) GetBudgets(JobId job) =>
        (_files[job].RetryBudget!.Value, _files[job].RetryBudgetPerWorkflow!.Value);

    private bool WasDrained(SimHost worker) =>
        _askedToStop.Exists(host => host.Place.Datacenter == worker.Place.Datacenter);

    /// <summary>A job must retry each failure, unless it has more than its budgets pay for, or may end for
    /// another reason.</summary>
    private bool MayEndEarly(JobId job)
    {
        var (total, cap) = GetBudgets(job);
        var failures = _processes.FindAll(process => process.Attempt.Slot.Job == job && HasFailed(process));
        var isBeyondBudget = failures.Count > total
            || failures.CountBy(process => process.Attempt.Workflow).Any(workflow => workflow.Value > cap);
        var options = World.Plan.Options.Workload;
        return isBeyondBudget || _wasWorkerAbsent || _cancelled.Contains(job)
            || _files[job].BestEffort is not null || options.HasLoadMachines || options.RunawayPerThousand > 0
            || World.Plan.Faults.Any(fault => fault is PlannedFault.StopLoad or PlannedFault.ClockStep);
    }

    private void Settle(Predicate<AttemptKey> isMeant, string how)
    {
        foreach (var attempt in _owed.FindAll(isMeant))
        {
            _owed.Remove(attempt);
            promises.Tell(new GrantedRetryStarts.Settled(attempt, how));
        }
    }
}
