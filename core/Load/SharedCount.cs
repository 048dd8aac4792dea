namespace Hyperscale.Det.Load;

/// <summary>A number that all machines of one worker change. A host that runs them on several threads makes
/// it atomic.</summary>
public class SharedCount
{
    private long _value;

    public virtual long Value => _value;

    /// <summary>Adds one unless it has reached a limit. Returns the value before; null at the limit.
    /// </summary>
    public virtual long? TryRaise(long limit) => _value < limit ? _value++ : null;

    public virtual void Lower() => _value--;
}
