using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Holds back effects until the records that they depend on are on disk.</summary>
/// <remarks><see cref="Offer"/> takes the effects of a step in order and numbers the appends. An effect with
/// <see cref="Barrier.Durable"/> waits until every record appended before it is durable. Later effects do not
/// wait for it, even to the same peer: only messages between replicas wait, and they may arrive out of order.
/// The shell and the simulator both use this class.</remarks>
public sealed class DurabilityGate(long lastLsn)
{
    /// <summary>While so many effects wait, further messages are dropped. Replicas send theirs again, so
    /// copies would pile up for as long as a disk hangs.</summary>
    public const int HeldMax = 16_384;

    private readonly Queue<Held> _held = new();

    /// <summary>LSN of the newest record handed to the host.</summary>
    public long AppendedLsn { get; private set; } = lastLsn;

    /// <summary>LSN up to which the host has reported everything on disk.</summary>
    public long DurableLsn { get; private set; } = lastLsn;

    public int HeldCount => _held.Count;

    /// <summary>Takes one effect; true when the host may carry it out now.</summary>
    public bool Offer(NodeEffect effect)
    {
        if (effect is NodeEffect.Append) AppendedLsn++;
        var mustWait = effect switch
        {
            NodeEffect.Send send => send.Barrier == Barrier.Durable,
            NodeEffect.Reply reply => reply.Barrier == Barrier.Durable,
            _ => false,
        };
        if (!mustWait || AppendedLsn == DurableLsn) return true;
        if (_held.Count >= HeldMax && effect is NodeEffect.Send) return false;

        _held.Enqueue(new Held(AppendedLsn, effect));
        return false;
    }

    /// <summary>Records that the disk holds everything up to <paramref name="lsn"/>.</summary>
    public void OnDurable(long lsn)
    {
        Invariant.Holds(lsn >= DurableLsn);
        Invariant.Holds(lsn <= AppendedLsn);
        DurableLsn = lsn;
    }

    /// <summary>Takes the next effect that no longer has to wait.</summary>
    public bool TryRelease([NotNullWhen(true)] out NodeEffect? effect)
    {
        effect = null;
        if (_held.Count == 0 || _held.Peek().Lsn > DurableLsn) return false;
        effect = _held.Dequeue().Effect;
        return true;
    }

    private readonly record struct Held(long Lsn, NodeEffect Effect);
}
