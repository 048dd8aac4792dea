using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <content>Retries, which need a committed grant first, and handovers, which do not.</content>
public sealed partial class DispatchLedger : IRetryLedger
{
    /// <inheritdoc/>
    public IEnumerable<AttemptKey> WaitingRetries
    {
        get
        {
            foreach (var slot in _slots.Values)
                for (var i = 0; i < slot.Workflows.Count; i++)
                    if (slot.Workflows[i] is { State: WorkflowState.Retrying } waiting)
                        yield return new AttemptKey(slot.Key, i, waiting.Attempts + 1);
        }
    }

    /// <inheritdoc/>
    public WorkflowRetries? RetriesOf(SlotKey slot, int workflow)
    {
        if (Find(slot) is not { } found || found.Workflows.ElementAtOrDefault(workflow) is not { } its)
            return null;
        return new WorkflowRetries(found.Budget, its.Handovers, its.FindWaitingRetry());
    }

    private DispatchVerdict OnRetryGranted(WallTime stamp, DispatchCommand.RetryGranted granted)
    {
        if (WhyNotRetried(granted.Attempt) is { } verdict) return verdict;
        var slot = _slots[granted.Attempt.Slot];
        var workflow = granted.Attempt.Workflow;
        if (!slot.Budget.MayGrant(workflow, granted.IsCounted)) return DispatchVerdict.Exhausted;

        slot.Budget = slot.Budget.Grant(workflow);
        MakeReady(slot, workflow, stamp);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict OnRetryDenied(DispatchCommand.RetryDenied denied)
    {
        if (WhyNotRetried(denied.Attempt) is { } verdict) return verdict;
        var slot = _slots[denied.Attempt.Slot];
        if (IsOvertakenByShare(slot, denied)) return DispatchVerdict.Overtaken;

        var workflow = slot.Workflows[denied.Attempt.Workflow];
        EndRetrying(workflow, denied.IsExhausted);
        Fail(slot, denied.Attempt.Workflow);
        Conclude(slot);
        CountBytes(slot);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict? WhyNotRetried(AttemptKey key)
    {
        if (!_slots.TryGetValue(key.Slot, out var slot)) return DispatchVerdict.Unknown;
        if (key.Workflow < 0 || key.Workflow >= slot.Workflows.Count) return DispatchVerdict.Unknown;
        var workflow = slot.Workflows[key.Workflow];
        // Asking again for a granted attempt changes nothing.
        var isGranted = workflow is { State: WorkflowState.Ready, Failure: not null };
        var granted = workflow.Attempts + (isGranted ? 1 : 0);
        if (workflow.Attempts > 0 && key.Attempt <= granted) return DispatchVerdict.Duplicate;
        if (workflow.State is WorkflowState.Ended or WorkflowState.Skipped) return DispatchVerdict.Overtaken;
        return workflow.State == WorkflowState.Retrying && key.Attempt == granted + 1
            ? null
            : DispatchVerdict.NotReady;
    }

    /// <summary>Lets a failed workflow wait for its next attempt, or ends it if no retry is left.</summary>
    private void TryAgain(
        SlotRecord slot, AttemptKey key, AttemptOutcome outcome, WallTime stamp, Duration backoff)
    {
        var workflow = slot.Workflows[key.Workflow];
        workflow.Failure = outcome;
        if (slot.Budget.MayRetry(key.Workflow))
        {
            workflow.State = WorkflowState.Retrying;
            workflow.WaitingSince = stamp;
            workflow.RetryAt = stamp + backoff;
            return;
        }

        EndRetrying(workflow, isExhausted: slot.Budget.Decide(key.Workflow) != RetryDecision.NoRetries);
        Fail(slot, key.Workflow);
    }

    /// <summary>Queues the next attempt at once, without a grant.</summary>
    private void HandOver(SlotRecord slot, int index, AttemptOutcome outcome, WallTime stamp)
    {
        var workflow = slot.Workflows[index];
        (workflow.Failure, workflow.State) = (outcome, WorkflowState.Retrying);
        workflow.Handovers++;
        MakeReady(slot, index, stamp);
    }

    /// <summary>Ends the workflow with the outcome of its last attempt.</summary>
    private static void EndRetrying(WorkflowRecord workflow, bool isExhausted)
    {
        var outcome = workflow.Failure;
        Invariant.Holds(outcome is not null);
        workflow.State = WorkflowState.Ended;
        var reason = JobLimits.Clip(outcome.Reason + CauseTexts.NoRetriesLeft);
        workflow.Outcome = isExhausted ? outcome with { Reason = reason, IsExhausted = true } : outcome;
        workflow.Failure = null;
        workflow.WaitingSince = default;
        workflow.RetryAt = default;
    }

    private static void CheckRetries(SlotRecord slot, int index)
    {
        var workflow = slot.Workflows[index];
        var used = slot.Budget.ConsumedByWorkflow[index];
        var granted = workflow.Attempts - workflow.Handovers
            + (workflow.State == WorkflowState.Ready ? 1 : 0);
        // Every attempt after the first uses one grant, unless it follows a handover.
        Invariant.Holds(granted <= 1 + used);
        Invariant.Holds(used == Math.Max(0, granted - 1) || slot.CancelReason is not null);
        Invariant.Holds(
            workflow.Earlier.Count == Math.Clamp(workflow.Attempts - 1, 0, EarlierAttempt.CountMax));
        Invariant.Holds(workflow.Failure is null
            || workflow.State is WorkflowState.Retrying or WorkflowState.Ready);
        Invariant.Holds(workflow.State != WorkflowState.Retrying || workflow.Failure is not null);
    }
}
