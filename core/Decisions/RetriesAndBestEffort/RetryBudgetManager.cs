using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Gets retries for the failed workflows of a datacenter (AD-44).</summary>
/// <remarks>After the backoff, it asks the job's gate until it gets an answer, and proposes that answer. An
/// attempt starts only after its grant is committed. The ledger has every waiting retry and the end of its
/// backoff, so a new leader loses nothing.</remarks>
/// <param name="askInterval">How long it waits for an answer before it asks again.</param>
[Fingerprinted]
public sealed partial class RetryBudgetManager(IRetryLedger ledger, Duration askInterval)
    : IMachine<RetryInput, RetryEffect, RetryVerdict>
{
    // When to look at each waiting retry, by its attempt.
    private readonly DeadlineQueue<AttemptKey> _lookAt = new();

    // Grants and denials that are proposed and not committed, with the job's remaining retries.
    private readonly SortedMap<AttemptKey, (RetryDecision Decision, int Left)> _proposed = [];

    private readonly SortedKeys<AttemptKey> _asked = [];

    public Instant NextDeadline => _lookAt.NextDeadline;

    public RetryVerdict Step(RetryInput input, Instant now, Outbox<RetryEffect> outbox)
    {
        switch (input)
        {
            case RetryInput.LeadWon won: OnLeadWon(won.Wall, now); break;
            case RetryInput.AttemptFailed failed: OnAttemptFailed(failed, now, outbox); break;
            case RetryInput.Answered answered: return OnAnswered(answered, outbox);
            case RetryInput.GrantCommitted grant: OnGrantCommitted(grant, outbox); break;
            case RetryInput.DenialCommitted denial: OnDenialCommitted(denial, outbox); break;
            case RetryInput.NotProposed refused: _proposed.Remove(refused.Next); break;
            case RetryInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return RetryVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        // No retry waits for ever.
        Invariant.Holds(ledger.WaitingRetries.All(next => _lookAt.TryGet(next, out _)));
        Invariant.Holds(_asked.All(next => _lookAt.TryGet(next, out _)));
    }

    private void OnLeadWon(WallTime wall, Instant now)
    {
        foreach (var next in ledger.WaitingRetries) BackOff(next, GetWaiting(next), wall, now);
    }

    private void OnAttemptFailed(RetryInput.AttemptFailed failed, Instant now, Outbox<RetryEffect> outbox)
    {
        var next = failed.Attempt with { Attempt = failed.Attempt.Attempt + 1 };
        if (Waiting(next) is { } retry) BackOff(next, retry, failed.Wall, now);
        // The entry has ended the workflow, because the slot alone has used all that is allowed.
        else TellExhausted(next, GetRetries(next).Budget.Decide(next.Workflow), outbox);
    }

    private RetryVerdict OnAnswered(RetryInput.Answered answered, Outbox<RetryEffect> outbox)
    {
        var counted = answered.Counted;
        var next = counted with { Attempt = counted.Attempt + (RetriesOf(counted)?.Handovers ?? 0) };
        if (Waiting(next) is null || _proposed.ContainsKey(next)) return RetryVerdict.Duplicate;

        Propose(next, answered.Decision, answered.Left, isCounted: true, outbox);
        return RetryVerdict.Accepted;
    }

    private void OnGrantCommitted(RetryInput.GrantCommitted grant, Outbox<RetryEffect> outbox)
    {
        _proposed.Remove(grant.Next, out var proposed);
        // Its timer still runs, and finds out whether it still waits.
        if (!grant.IsApplied) return;

        Invariant.Holds(Waiting(grant.Next) is null);
        Forget(grant.Next);
        outbox.Emit(new RetryEffect.StartAttempt(grant.Next, grant.Cause, proposed.Left));
    }

    private void OnDenialCommitted(RetryInput.DenialCommitted denial, Outbox<RetryEffect> outbox)
    {
        _proposed.Remove(denial.Next, out var proposed);
        if (!denial.IsApplied) return;

        Invariant.Holds(Waiting(denial.Next) is null);
        Forget(denial.Next);
        TellExhausted(denial.Next, proposed.Decision, outbox);
        outbox.Emit(new RetryEffect.ReportFailure(denial.Next.Slot));
    }

    private void OnTick(Instant now, Outbox<RetryEffect> outbox)
    {
        while (_lookAt.TryPop(now, out var next))
        {
            if (Waiting(next) is null) Forget(next);
            else OnDue(next, now, outbox);
        }
    }

    private void OnDue(AttemptKey next, Instant now, Outbox<RetryEffect> outbox)
    {
        // Look again later, whatever happens to this question or entry.
        _lookAt.Set(next, now + askInterval);
        if (_proposed.ContainsKey(next)) return;
        var (budget, handovers, _) = GetRetries(next);
        var decision = budget.Decide(next.Workflow);
        // Gates count retries by the attempt's number, and handovers are free.
        var counted = next with { Attempt = next.Attempt - handovers };
        if (decision == RetryDecision.UpToGates) outbox.Emit(new RetryEffect.Ask(counted, _asked.Add(next)));
        else Propose(next, decision, budget.Left - 1, isCounted: false, outbox);
    }

    private void Propose(
        AttemptKey next, RetryDecision decision, int left, bool isCounted, Outbox<RetryEffect> outbox)
    {
        _proposed.Add(next, (decision, left));
        outbox.Emit(decision == RetryDecision.Granted
            ? new RetryEffect.ProposeGrant(next, GetWaiting(next).Cause, isCounted)
            : new RetryEffect.ProposeDenial(next, decision));
    }

    // An earlier leader may have set the end of the backoff by a clock that is far ahead.
    private void BackOff(AttemptKey next, WaitingRetry retry, WallTime wall, Instant now) => _lookAt.Set(
        next, now + Duration.Shorter(Duration.Longer(retry.DueAt - wall, Duration.Zero), RetryBackoff.Max));

    private static void TellExhausted(AttemptKey denied, RetryDecision decision, Outbox<RetryEffect> outbox)
    {
        if (decision is RetryDecision.JobExhausted or RetryDecision.WorkflowExhausted)
            outbox.Emit(new RetryEffect.TellExhausted(denied, decision));
    }

    private void Forget(AttemptKey next)
    {
        _lookAt.Remove(next);
        _asked.Remove(next);
    }

    /// <summary>The retries of a workflow that the ledger must have.</summary>
    private WorkflowRetries GetRetries(AttemptKey next)
    {
        var retries = RetriesOf(next);
        Invariant.Holds(retries is not null);
        return retries.Value;
    }

    /// <summary>A retry that this step has found waiting.</summary>
    private WaitingRetry GetWaiting(AttemptKey next)
    {
        var retry = Waiting(next);
        Invariant.Holds(retry is not null);
        return retry.Value;
    }

    private WorkflowRetries? RetriesOf(AttemptKey next) => ledger.RetriesOf(next.Slot, next.Workflow);

    private WaitingRetry? Waiting(AttemptKey next) =>
        RetriesOf(next)?.Waiting is { } retry && retry.Attempt == next.Attempt ? retry : null;
}
