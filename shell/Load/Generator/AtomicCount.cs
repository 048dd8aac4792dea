using Hyperscale.Det.Load;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>A count that the threads of all loops change.</summary>
internal sealed class AtomicCount : SharedCount
{
    private long _value;

    public override long Value => Volatile.Read(ref _value);

    public override long? TryRaise(long limit)
    {
        for (var before = Value; before < limit; before = Value)
            if (Interlocked.CompareExchange(ref _value, before + 1, before) == before) return before;
        return null;
    }

    public override void Lower() => Interlocked.Decrement(ref _value);
}
