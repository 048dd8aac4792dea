namespace Hyperscale.Det.Kernel;

/// <summary>Deadlines by key, earliest first; equal ones by key.</summary>
/// <remarks>Set, remove and pop are O(log n).</remarks>
[Fingerprinted]
public sealed partial class DeadlineQueue<TKey>
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    [NotInFingerprint("follows from _byTime")]
    private readonly SortedMap<TKey, Instant> _byKey = [];
    private readonly SortedKeys<(Instant At, TKey Key)> _byTime = [];

    public int Count => _byKey.Count;

    /// <summary>The earliest deadline. It is cached, because every step reads it.</summary>
    [field: NotInFingerprint("follows from _byTime")]
    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>Sets or replaces the key's deadline; <see cref="Instant.Never"/> removes it.</summary>
    public void Set(TKey key, Instant at)
    {
        if (at == Instant.Never)
        {
            Remove(key);
            return;
        }

        if (_byKey.TryGetValue(key, out var before))
        {
            if (before == at) return;
            _byTime.Remove((before, key));
        }

        _byKey[key] = at;
        _byTime.Add((at, key));
        NextDeadline = _byTime.Min.At;
    }

    public bool Remove(TKey key)
    {
        if (!_byKey.Remove(key, out var at)) return false;
        _byTime.Remove((at, key));
        if (at == NextDeadline) NextDeadline = _byTime.Count == 0 ? Instant.Never : _byTime.Min.At;
        return true;
    }

    public bool TryGet(TKey key, out Instant at) => _byKey.TryGetValue(key, out at);

    /// <summary>Takes the earliest key whose deadline has passed.</summary>
    public bool TryPop(Instant now, out TKey key)
    {
        key = default!;
        if (_byTime.Count == 0 || NextDeadline > now) return false;
        key = _byTime.Min.Key;
        return Remove(key);
    }
}
