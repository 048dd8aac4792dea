using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <content>Stops that no manager commands.</content>
public sealed partial class WorkerNode
{
    private const string HandoverReason = "its worker stops and handed it over";

    /// <summary>The manager gets this long to stop a slot that is without a gate, before the worker
    /// does.</summary>
    private static readonly Duration TermGrace = Duration.FromSeconds(1);

    /// <summary>What a workload needs beyond its duration to start, to end and to report.</summary>
    private static readonly Duration EndMargin = Duration.FromSeconds(2);

    // Older managers would start a load that is handed over again, and charge a retry.
    private bool _mayHandOver;

    /// <summary>The worker drains too, or else waiting jobs would get its cores at once.</summary>
    private NodeVerdict OnLoadStop(long requestId)
    {
        _drain.Order(isDraining: true);
        foreach (var (attempt, workload) in _running)
            Stop(attempt, workload, StopCause.Cancelled, LoadStop.ReasonOn(Id));
        _outbox.Emit(LoadStop.Answer(requestId, Id, DrainRest.Of(_running.Count, "workflow").Reason));
        return NodeVerdict.Accepted;
    }

    /// <summary>Hands over each load that another worker can resume, unless it ends in time here.</summary>
    private void HandOverAll(Instant stopsAt)
    {
        if (!_mayHandOver) return;
        foreach (var (attempt, workload) in _running)
        {
            var endsAt = (workload.StartedAt ?? _now) + workload.Spec.Duration + EndMargin;
            if (workload.Spec.Resumes && endsAt > stopsAt) Stop(attempt, workload, StopCause.HandedOver, "");
        }
    }

    /// <summary>Gives back a start that crossed the news that this worker drains. A refusal would make the
    /// manager wait for a whole lease, and cost a retry.</summary>
    private bool TryHandBack(Message.StartAttempt start)
    {
        if (!_mayHandOver || !_drain.IsDraining || start.Boot != _boot) return false;
        if (_running.Count + _finished.Count >= _knownMax) return false;
        var outcome = new AttemptOutcome(AttemptState.Lost, HandoverReason, null, RunStats.None, default)
        {
            IsUntouched = true,
            IsHandedOver = true,
        };
        Finish(new Message.AttemptFinished(start.Attempt, outcome));
        return true;
    }

    private void TakeTerms(IReadOnlyList<SlotTerm> terms)
    {
        foreach (var term in terms)
            foreach (var (attempt, workload) in _running)
                if (attempt.Slot == term.Slot) workload.AbandonedAt = _now + term.Left + TermGrace;
    }

    private void StopAbandoned()
    {
        foreach (var (attempt, workload) in _running)
            if (workload.AbandonedAt <= _now)
                Stop(attempt, workload, StopCause.Cancelled, SlotTerm.ReasonOf(_datacenter.Name));
    }
}
