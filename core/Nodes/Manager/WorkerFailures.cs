using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells <see cref="FailingWorkers"/> how attempts end, and keeps work away from workers that it has
/// failed on.</summary>
[Fingerprinted]
internal sealed partial class WorkerFailures(DispatchContext context, WorkerPool workers)
{
    private readonly FailingWorkers _failing = new();

    // Retries that follow a second failure on one worker.
    private readonly DeadlineQueue<AttemptKey> _waitUntil = new();

    public Instant NextDeadline => _waitUntil.NextDeadline;

    /// <summary>True if a retry has waited long enough for another worker.</summary>
    public bool TryEndWait(out AttemptKey retry) => _waitUntil.TryPop(context.Now, out retry);

    public void OnAttemptEnded(SlotRecord slot, DispatchCommand.AttemptEnded ended)
    {
        var key = ended.Attempt;
        var workflow = slot.Workflows[key.Workflow];
        _waitUntil.Remove(key);
        var failures = ListWorkers(workflow, AttemptState.Failed).Count(worker => worker == ended.Worker);
        if (workflow.Failure?.State == AttemptState.Failed
            && RetryBackoff.FindWaitForOtherWorker(failures) is { } wait)
            _waitUntil.Set(key with { Attempt = key.Attempt + 1 }, context.Now + wait);

        if (Classify(ended.Outcome, slot.Spec.Workflows[key.Workflow].Kind) is not { } end) return;
        if (end == WorkEnd.Succeeded && _failing.IsEmpty) return;
        var id = Identify(slot.Spec, ended.Attempt.Workflow);
        _failing.OnEnded(new EndedWork(id, slot.Key, ended.Worker, end), context.Now);
    }

    /// <inheritdoc cref="FailingWorkers.Forget"/>
    public void Forget(NodeId worker) => _failing.Forget(worker);

    /// <summary>Whether a retry still waits for a worker that it has not failed on, and there is one.
    /// </summary>
    public bool WaitsForOther(SlotRecord slot, int index)
    {
        var workflow = slot.Workflows[index];
        if (!_waitUntil.TryGet(new AttemptKey(slot.Key, index, workflow.Attempts + 1), out _)) return false;
        var failedOn = ListWorkers(workflow, AttemptState.Failed);
        return workers.Views.Any(other => other.Cores >= slot.Spec.Workflows[index].Cores
            && workers.TakesWork(other.Id) && !failedOn.Contains(other.Id));
    }

    /// <summary>A retry prefers the workers that it has not failed on.</summary>
    public CoreNeed Steer(SlotRecord slot, CoreNeed need)
    {
        var workflow = slot.Workflows[need.Workflow];
        if (workflow.Attempts == 0 && _failing.IsEmpty) return need;

        var failedOn = ListWorkers(workflow, AttemptState.Failed);
        return need with
        {
            Except = WaitsForOther(slot, need.Workflow) ? failedOn : need.Except,
            Avoids =
            [
                .. failedOn,
                // A worker that restarts again and again must not use up the retries either.
                .. ListWorkers(workflow, AttemptState.Lost),
                .. _failing.ListAvoided(Identify(slot.Spec, need.Workflow), context.Now),
            ],
        };
    }

    /// <summary>Everybody may read the report, so it has the job's id and not the reason.</summary>
    public NodeReport AddTo(NodeReport worker)
    {
        if (worker.State != NodeState.Up || _failing.FindDoubt(worker.Node, context.Now) is not { } doubt)
            return worker;
        return worker with
        {
            Trouble = doubt.IsSure ? NodeReport.Failing : null,
            Note = $"work of job {doubt.Failed.Slot.Job} failed here, and later ran on {doubt.SucceededOn}",
        };
    }

    /// <summary>Null if the outcome says nothing about the worker's machine.</summary>
    private static WorkEnd? Classify(AttemptOutcome outcome, WorkflowKind kind)
    {
        if (outcome.State is not (AttemptState.Completed or AttemptState.Failed)) return null;
        var stats = outcome.Stats;
        if (stats.Requests > 0 && stats.Errors >= stats.Requests) return WorkEnd.AllRequestsFailed;
        if (outcome.State == AttemptState.Completed || outcome.IsJudged) return WorkEnd.Succeeded;
        if (stats.Requests > 0) return WorkEnd.Failed;
        // A shell ends with these codes if it cannot run a program.
        return outcome.ExitCode is null or 126 or 127 || (kind == WorkflowKind.Http && outcome.HasCrashed)
            ? WorkEnd.DidNotStart
            : WorkEnd.Failed;
    }

    private static ulong Identify(JobSpec job, int index)
    {
        var workflow = job.Workflows[index];
        var what = workflow.Http is { } http
            ? RequestName.Of(http.Method, http.Url)
            : $"{job.Name} {workflow.Exec?.Command[0]}";
        return Rng.HashText($"{workflow.Name} {what}");
    }

    /// <summary>The worker of each attempt that has ended in this way.</summary>
    private static List<NodeId> ListWorkers(WorkflowRecord workflow, AttemptState state) =>
    [
        .. workflow.Earlier.Where(one => one.State == state).Select(one => one.Worker)
            .Concat(workflow.Failure?.State == state ? [workflow.Worker.Name] : [])
            .Where(NodeId.IsValid).Select(NodeId.Of),
    ];
}
