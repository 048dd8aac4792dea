using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>The states of a <see cref="SlotLife"/>. <c>README.md</c> has their diagram.</summary>
public abstract record LifePhase
{
    private LifePhase() { }

    /// <summary>The slot has no datacenter.</summary>
    /// <param name="Reason">Why not, for its status.</param>
    /// <param name="RetryAt">Until then, no datacenter that refused it is asked again.</param>
    public sealed record Unplaced(string Reason, Instant RetryAt) : LifePhase;

    /// <summary>Its datacenter has not confirmed the reservation, or not for too long.</summary>
    /// <param name="Since">When the gate first asked; null before that.</param>
    public sealed record Asking(Instant? Since) : LifePhase;

    /// <summary>It is reserved and waits for cores.</summary>
    /// <param name="CoresAt">When it expects them; never if the datacenter cannot tell.</param>
    /// <param name="Ahead">Workflows ahead of it in the queue.</param>
    /// <param name="HasRoom">Whether it would get them at once if the job's other slots had theirs.</param>
    public sealed record Queued(Instant CoresAt, int Ahead, bool HasRoom = false) : LifePhase;

    /// <summary>It has its cores, and waits for the job's other slots.</summary>
    public sealed record Holding : LifePhase;

    /// <summary>Its start is committed, and not yet confirmed.</summary>
    public sealed record Starting : LifePhase;

    /// <summary>Its datacenter has confirmed the start.</summary>
    /// <param name="Newest">The newest report; null before the first.</param>
    /// <param name="Fuller">An earlier report with more requests, because a manager that crashes forgets
    /// numbers.</param>
    /// <param name="IsSaved">Whether the newest report has gone to the ledger.</param>
    public sealed record Running(SlotReport? Newest, SlotReport? Fuller, bool IsSaved) : LifePhase;

    /// <summary>Another slot has its part. Its own outcome may still come.</summary>
    public sealed record Lost : LifePhase;

    /// <summary>Its datacenter's last word is committed.</summary>
    public sealed record Ended : LifePhase;

    /// <summary>Whether the diagram has an arrow to the other state. A state may always follow itself.
    /// </summary>
    public bool LeadsTo(LifePhase next) => this switch
    {
        Unplaced => next is Unplaced or Asking,
        Asking => next is Asking or Queued or Holding or Unplaced or Ended,
        Queued or Holding => next is Queued or Holding or Starting or Asking or Unplaced or Ended,
        Starting => next is Starting or Running or Unplaced or Lost or Ended,
        Running => next is Running or Unplaced or Lost or Ended,
        Lost => next is Lost or Ended,
        Ended => next is Ended,
        _ => throw new UnreachableException($"unhandled {this}"),
    };
}

/// <summary>A datacenter's report on a running slot, and when it came.</summary>
public sealed record SlotReport(IReadOnlyList<WorkflowProgress> Workflows, Instant At);
