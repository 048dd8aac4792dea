using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Lets many keys or jobs share one copy of a value, such as the name of a gate.</summary>
[NotInFingerprint("a copy equals its original")]
internal sealed class SharedValues<T>
    where T : IEquatable<T>
{
    private const int ValuesMax = 16;

    private readonly List<T> _recent = [];

    /// <summary>An equal value that was seen lately, or else this one.</summary>
    public T Of(T value)
    {
        foreach (var known in _recent)
            if (known.Equals(value)) return known;
        if (_recent.Count == ValuesMax) _recent.RemoveAt(0);
        _recent.Add(value);
        return value;
    }
}
