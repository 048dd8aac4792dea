using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Creates a key for each new submission of a client. A retry reuses its key.</summary>
/// <param name="clientId">Never changes for a client.</param>
/// <param name="firstSequence">Must be higher than every sequence that the client has used. Store
/// <see cref="NextSequence"/> durably before using a key.</param>
/// <param name="nonce">Drawn at each start of the client, so that keys differ even if the stored sequence is
/// lost.</param>
public sealed class IdempotencyKeyGenerator(string clientId, long firstSequence, ulong nonce)
{
    /// <summary>The sequence of the next key.</summary>
    public long NextSequence { get; private set; } = firstSequence;

    public IdempotencyKey Next()
    {
        Invariant.Holds(NextSequence >= 0 && NextSequence < long.MaxValue);
        return IdempotencyKey.Of(clientId, NextSequence++, nonce);
    }
}
