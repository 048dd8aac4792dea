using System.Numerics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Histories;

/// <summary>What clients see of one key. Payloads are numbered from 0.</summary>
public abstract record KeyOperation
{
    private KeyOperation() { }

    /// <summary>A payload was sent. Copies of the request may arrive at any later time, and may hold the key
    /// for a while.</summary>
    public sealed record Offered(int Payload) : KeyOperation;

    /// <summary>The payload was accepted as a job, or rejected for a reason.</summary>
    public sealed record Decided(int Payload, JobId? Job, string Reason, bool WasDuplicate) : KeyOperation;

    /// <summary>The payload was refused because another one holds the key.</summary>
    public sealed record Reused(int Payload, int Holder, JobId? Job) : KeyOperation;

    public sealed record Expired(JobId? Job) : KeyOperation;
}

/// <summary>One idempotency key on a single server that never fails: it is decided once (AD-40).</summary>
/// <param name="Offers">One bit for each payload that was sent.</param>
/// <param name="Decision">The answer to every repeat; null until a client has seen the decision.</param>
/// <param name="Job">The key's job, once a client has seen it.</param>
public readonly record struct KeyState(
    BigInteger Offers, KeyOperation.Decided? Decision, JobId? Job, bool IsExpired)
{
    /// <summary>The state after an operation; null if its result is impossible.</summary>
    public static KeyState? Apply(KeyState state, KeyOperation operation) => operation switch
    {
        KeyOperation.Offered offered =>
            state with { Offers = state.Offers | (BigInteger.One << offered.Payload) },
        KeyOperation.Decided decided => state.OnDecided(decided),
        KeyOperation.Reused reused => state.OnReused(reused),
        KeyOperation.Expired expired => state.OnExpired(expired),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {operation}"),
    };

    private KeyState? OnDecided(KeyOperation.Decided decided)
    {
        if (Decision is not null) return decided == Decision ? this : null;
        // A gate's cache may repeat an answer that has expired in the ledger.
        if (IsExpired && !decided.WasDuplicate) return null;
        if (Job is not null && decided.Job != Job) return null;

        // The first answer that a client sees may be a duplicate, because an earlier one was lost.
        return this with { Decision = decided with { WasDuplicate = true }, Job = decided.Job };
    }

    private KeyState? OnReused(KeyOperation.Reused reused)
    {
        if (reused.Holder == reused.Payload || (Offers >> reused.Holder).IsEven) return null;
        // Before the decision, the holder may still be withdrawn.
        return Decision is null || (reused.Holder == Decision.Payload && reused.Job == Job) ? this : null;
    }

    private KeyState? OnExpired(KeyOperation.Expired expired)
    {
        var isJobKnown = Decision is not null || Job is not null;
        if (isJobKnown && expired.Job is not null && expired.Job != Job) return null;

        return this with { IsExpired = true, Job = Job ?? expired.Job };
    }
}
