using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Gets retries for failed workflows.</summary>
/// <remarks>The entry that ends an attempt also holds the backoff before the next one, so every manager knows
/// when it is due. Then the manager asks the job's gate for a retry until it gets an answer, and records the
/// answer in an entry. A granted attempt waits for a core like any other.</remarks>
[Fingerprinted]
internal sealed partial class RetryGrants(
    DispatchContext context, SlotOutcomes outcomes, ProgressTimes progress, Rng rng)
{
    // When to look at each waiting retry, by its attempt.
    private readonly DeadlineQueue<AttemptKey> _lookAt = new();

    // Proposed grants and denials, with the job's remaining retries.
    private readonly SortedMap<AttemptKey, (RetryDecision Decision, int Left)> _proposed = [];

    // Attempts for which a gate was asked.
    private readonly SortedKeys<AttemptKey> _asked = [];

    public Instant NextDeadline => _lookAt.NextDeadline;

    /// <summary>Continues with the waiting retries of the ledger.</summary>
    public void Start()
    {
        foreach (var slot in context.Ledger.Slots)
            foreach (var next in DispatchLedger.RetriesOf(slot))
                _lookAt.Set(next, context.Now + LeftUntil(context.Ledger.FindRetry(next)!.RetryAt));
    }

    /// <summary>The backoff before the next attempt; only random if a retry is possible.</summary>
    public Duration BackoffAfter(AttemptKey attempt, AttemptOutcome outcome) =>
        !outcome.IsHandedOver && outcome.MayBeRetried(context.Ledger.SpecOf(attempt))
            ? RetryBudgetManager.Backoff(attempt.Attempt - HandoversOf(attempt), rng)
            : default;

    /// <summary>After the end of an attempt: sets the timer for its retry, or reports that no retry is
    /// left.</summary>
    public void OnAttemptEnded(SlotRecord slot, AttemptKey ended, AttemptOutcome outcome)
    {
        if (outcome.IsHandedOver) return;
        var next = ended with { Attempt = ended.Attempt + 1 };
        if (context.Ledger.FindRetry(next) is { } workflow)
            _lookAt.Set(next, context.Now + LeftUntil(workflow.RetryAt));
        else if (outcome.MayBeRetried(slot.Spec.Workflows[ended.Workflow]) && slot.CancelReason is null)
            TellExhausted(next, RetryBudgetManager.Decide(slot.Budget, next.Workflow));
    }

    /// <summary>Asks for the retries whose backoff is over.</summary>
    public void AskDue()
    {
        while (_lookAt.TryPop(context.Now, out var next)) OnRetryDue(next);
    }

    /// <summary>A gate granted or denied a retry.</summary>
    public NodeVerdict OnRetryAnswered(Message.RetryAnswered answered)
    {
        var counted = answered.Attempt;
        var next = counted with { Attempt = counted.Attempt + HandoversOf(counted) };
        if (context.Ledger.FindRetry(next) is not { } workflow || _proposed.ContainsKey(next))
            return NodeVerdict.Duplicate;
        return Propose(next, workflow, answered.Decision, answered.Left, isCounted: true)
            ? NodeVerdict.Accepted
            : NodeVerdict.Overloaded;
    }

    public void OnRetryGranted(DispatchCommand.RetryGranted granted, DispatchVerdict verdict)
    {
        _proposed.Remove(granted.Attempt, out var retry);
        // If it was not granted, it is looked at again later.
        if (verdict != DispatchVerdict.Accepted) return;
        Forget(granted.Attempt);
        context.Tell(new TelemetryEvent.RetryGranted(granted.Attempt, granted.Cause, retry.Left));
        progress.Mark(granted.Attempt.Slot);
    }

    public void OnRetryDenied(DispatchCommand.RetryDenied denied, DispatchVerdict verdict)
    {
        _proposed.Remove(denied.Attempt, out var retry);
        if (verdict != DispatchVerdict.Accepted) return;
        Forget(denied.Attempt);
        TellExhausted(denied.Attempt, retry.Decision);
        var slot = context.Ledger.Find(denied.Attempt.Slot)!;
        if (slot.Outcome is null) progress.Mark(slot.Key);
        else outcomes.End(slot);
    }

    public void CheckInvariants()
    {
        foreach (var slot in context.Ledger.Slots)
            foreach (var next in DispatchLedger.RetriesOf(slot))
                Invariant.Holds(_lookAt.TryGet(next, out _));
    }

    private void OnRetryDue(AttemptKey next)
    {
        if (context.Ledger.FindRetry(next) is not { } workflow)
        {
            Forget(next);
            return;
        }

        // Look again later, whatever happens to this request.
        _lookAt.Set(next, context.Now + context.Config.ResendInterval);
        if (_proposed.ContainsKey(next)) return;
        var budget = context.Ledger.Find(next.Slot)!.Budget;
        var decision = RetryBudgetManager.Decide(budget, next.Workflow);
        if (decision == RetryDecision.UpToGates)
        {
            // Until now, the status said that it backs off.
            if (_asked.Add(next)) progress.Mark(next.Slot);
            // Gates count retries by the attempt's number, so they get it without the handovers.
            var counted = next with { Attempt = next.Attempt - workflow.Handovers };
            context.Send(context.Ledger.GateOf(next.Slot.Job)!.Value, new Message.RetryAsked(counted));
            return;
        }

        // If another workflow takes the last retry of this share, the gates are asked next time.
        Propose(next, workflow, decision, budget.Left - 1, isCounted: false);
    }

    /// <summary>Proposes the decision. False if the log has no room.</summary>
    private bool Propose(
        AttemptKey next, WorkflowRecord workflow, RetryDecision decision, int left, bool isCounted)
    {
        DispatchCommand command = decision == RetryDecision.Granted
            ? new DispatchCommand.RetryGranted(next, workflow.Failure!.Reason, isCounted)
            : new DispatchCommand.RetryDenied(next, RetryBudgetManager.NameOf(decision));
        if (!context.Propose(command)) return false;
        _proposed.Add(next, (decision, left));
        return true;
    }

    private int HandoversOf(AttemptKey attempt) =>
        context.Ledger.Find(attempt.Slot)?.Workflows.ElementAtOrDefault(attempt.Workflow)?.Handovers ?? 0;

    private void TellExhausted(AttemptKey denied, RetryDecision decision)
    {
        var reason = RetryBudgetManager.NameOf(decision);
        if (reason.Length > 0) context.Tell(new TelemetryEvent.RetryBudgetExhausted(denied, reason));
    }

    private void Forget(AttemptKey next)
    {
        _lookAt.Remove(next);
        _asked.Remove(next);
    }

    // Uses stamps, so that a new primary continues the wait. The bound covers clocks that differ.
    private Duration LeftUntil(WallTime stamp)
    {
        var left = stamp - context.Stamp();
        if (left < Duration.Zero) return Duration.Zero;
        return left < RetryBudgetManager.BackoffMax ? left : RetryBudgetManager.BackoffMax;
    }
}
