using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Steps the <see cref="RetryBudgetManager"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class ManagerRetries(
    DispatchContext context, CorePlacement placement, PartLacks lacks, SlotOutcomes outcomes,
    ProgressTimes progress, Rng rng)
{
    private readonly RetryBudgetManager _machine = new(context.Ledger, context.Config.ResendInterval);
    private readonly Outbox<RetryEffect> _effects = new();

    public Instant NextDeadline => _machine.NextDeadline;

    public void Start() => Step(new RetryInput.LeadWon(context.Stamp()));

    /// <summary>The entry that ends an attempt holds the backoff, so that every manager knows it.</summary>
    public Duration BackoffAfter(AttemptKey attempt, AttemptOutcome outcome) =>
        outcome.NextIn(context.Ledger.SpecOf(attempt), isCancelled: false) == NextAttempt.Retry
            ? RetryBackoff.Draw(attempt.Attempt - context.Ledger[attempt].Handovers, rng)
            : default;

    public void OnAttemptEnded(SlotRecord slot, AttemptKey ended, AttemptOutcome outcome)
    {
        if (outcome.NextIn(context.Ledger.SpecOf(ended), slot.CancelReason is not null) == NextAttempt.Retry)
            Step(new RetryInput.AttemptFailed(ended, context.Stamp()));
    }

    public NodeVerdict OnRetryAnswered(Message.RetryAnswered answered) =>
        Step(new RetryInput.Answered(answered.Attempt, answered.Decision, answered.Left));

    public void OnRetryGranted(DispatchCommand.RetryGranted granted, DispatchVerdict verdict) =>
        Step(new RetryInput.GrantCommitted(
            granted.Attempt, granted.Cause, verdict == DispatchVerdict.Accepted));

    public void OnRetryDenied(DispatchCommand.RetryDenied denied, DispatchVerdict verdict) =>
        Step(new RetryInput.DenialCommitted(denied.Attempt, verdict == DispatchVerdict.Accepted));

    public void Tick()
    {
        if (NextDeadline <= context.Now) Step(new RetryInput.Tick());
    }

    public void CheckInvariants() => _machine.CheckInvariants();

    private NodeVerdict Step(RetryInput input)
    {
        _effects.Clear();
        var verdict = _machine.Step(input, context.Now, _effects) == RetryVerdict.Accepted
            ? NodeVerdict.Accepted
            : NodeVerdict.Duplicate;
        foreach (var effect in _effects)
            if (!TryCarryOut(effect)) verdict = NodeVerdict.Overloaded;
        return verdict;
    }

    private bool TryCarryOut(RetryEffect effect)
    {
        switch (effect)
        {
            case RetryEffect.Ask(var counted, var isFirst):
                // Until now, the status said that it backs off.
                if (isFirst) progress.Mark(counted.Slot);
                JobScope.Run(counted.Slot.Job, () => Ask(counted));
                return true;
            case RetryEffect.ProposeGrant(var next, var cause, var isCounted):
                return TryPropose(next, new DispatchCommand.RetryGranted(next, cause, isCounted));
            case RetryEffect.ProposeDenial(var next, var decision):
                return TryPropose(next, new DispatchCommand.RetryDenied(next, ReasonNames.Of(decision)));
            case RetryEffect.StartAttempt(var next, var cause, var left):
                context.Tell(new TelemetryEvent.RetryGranted(next, cause, left));
                progress.Mark(next.Slot);
                placement.OnChanged(next.Slot);
                return true;
            case RetryEffect.TellExhausted(var denied, var decision):
                context.Tell(new TelemetryEvent.RetryBudgetExhausted(denied, ReasonNames.Of(decision)));
                return true;
            case RetryEffect.ReportFailure(var key):
                if (context.Ledger.Find(key) is { Outcome: { } outcome }) outcomes.End(key, outcome);
                else progress.Mark(key);
                return true;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void Ask(AttemptKey counted)
    {
        var slot = context.Ledger[counted.Slot];
        // A new leader may not yet know what the part lacks, and a move may be better. It asks again.
        if (lacks.Of(slot) is not { } lack) return;

        context.Send(context.Ledger.GateOf(slot.Key.Job), new Message.RetryAsked(counted)
        {
            HasNoWorker = !lacks.HasWorkerFor(slot, counted.Workflow),
            Lack = lack,
        });
    }

    private bool TryPropose(AttemptKey next, DispatchCommand command)
    {
        if (context.Propose(command)) return true;
        _machine.Step(new RetryInput.NotProposed(next), context.Now, _effects);
        return false;
    }
}
