using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Worker;

/// <content>Stops that no manager commands.</content>
public sealed partial class WorkerNode
{
    /// <summary>The manager gets this long to stop a slot that is without a gate, before the worker
    /// does.</summary>
    private static readonly Duration TermGrace = Duration.FromSeconds(1);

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
