using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Manager.Attempts;

/// <summary>The states of an <see cref="AttemptLife"/>. <c>README.md</c> has their diagram.</summary>
public abstract record AttemptPhase
{
    private AttemptPhase() { }

    /// <summary>The ledger binds it to a worker, which is not known to have it.</summary>
    /// <param name="Since">When the worker was first asked; null before that, and while it is held back.
    /// </param>
    /// <param name="Refusal">Why the worker refused the last start; null if it has not.</param>
    public sealed record Offered(Instant? Since = null, string? Refusal = null) : AttemptPhase;

    /// <summary>Its worker has it.</summary>
    public sealed record Accepted : AttemptPhase;

    /// <summary>Its end is proposed, with its last numbers.</summary>
    /// <param name="IsAwaited">Whether its worker waits to hear that the end is committed.</param>
    public sealed record Ending(bool IsAwaited) : AttemptPhase;

    /// <summary>Whether the diagram has an arrow to the other state. A state may always follow itself.
    /// </summary>
    public bool LeadsTo(AttemptPhase next) => this switch
    {
        Offered or Accepted => true,
        Ending => next is Ending,
        _ => throw new UnreachableException($"unhandled {this}"),
    };
}

/// <summary>What the manager does next for an attempt.</summary>
public enum AttemptAction : byte
{
    None,

    /// <summary>Send nothing, because no gate confirms the slot.</summary>
    HoldBack,

    /// <summary>Send the start, or the stop if the slot is cancelled.</summary>
    Send,

    /// <summary>End it, because its worker has not accepted it in time.</summary>
    GiveUp,
}
