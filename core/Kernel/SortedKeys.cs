using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Hyperscale.Det.Kernel;

/// <summary>A sorted set: a <see cref="SortedMap{TKey, TValue}"/> without values.</summary>
[SuppressMessage("Naming", "CA1710", Justification = "SortedSet is the type that it replaces.")]
public sealed class SortedKeys<TKey> : IReadOnlyCollection<TKey>
    where TKey : notnull
{
    private readonly SortedMap<TKey, bool> _map = [];

    public SortedKeys()
    {
    }

    public SortedKeys(IEnumerable<TKey> keys) => UnionWith(keys);

    public int Count => _map.Count;

    /// <inheritdoc cref="SortedMap{TKey, TValue}.KeyMin"/>
    public TKey? Min => _map.KeyMin;

    /// <inheritdoc cref="SortedMap{TKey, TValue}.KeyMax"/>
    public TKey? Max => _map.KeyMax;

    public bool Contains(TKey key) => _map.ContainsKey(key);

    /// <summary>Whether the key is new.</summary>
    public bool Add(TKey key) => _map.TryAdd(key, true);

    public void UnionWith(IEnumerable<TKey> keys)
    {
        foreach (var key in keys) Add(key);
    }

    public bool Remove(TKey key) => _map.Remove(key);

    public void ExceptWith(IEnumerable<TKey> keys)
    {
        foreach (var key in keys) Remove(key);
    }

    public void RemoveWhere(Func<TKey, bool> isRemoved) => ExceptWith([.. this.Where(isRemoved)]);

    public void Clear() => _map.Clear();

    /// <summary>The keys, highest first.</summary>
    public IEnumerable<TKey> Reverse() => _map.Reverse().Select(entry => entry.Key);

    public SortedMap<TKey, bool>.KeyEnumerator GetEnumerator() => new(_map);

    IEnumerator<TKey> IEnumerable<TKey>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
