using System.Collections;
using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Kernel;

// Loops over entries, keys and values. Adding or removing a key during a loop is a bug.
public sealed partial class SortedMap<TKey, TValue>
{
    public sealed class KeyCollection(SortedMap<TKey, TValue> map) : IReadOnlyCollection<TKey>
    {
        public int Count => map.Count;

        public bool Contains(TKey key) => map.ContainsKey(key);

        public KeyEnumerator GetEnumerator() => new(map);

        IEnumerator<TKey> IEnumerable<TKey>.GetEnumerator() => GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    public sealed class ValueCollection(SortedMap<TKey, TValue> map) : IReadOnlyCollection<TValue>
    {
        public int Count => map.Count;

        public ValueEnumerator GetEnumerator() => new(map);

        IEnumerator<TValue> IEnumerable<TValue>.GetEnumerator() => GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    public struct Enumerator(SortedMap<TKey, TValue> map) : IEnumerator<KeyValuePair<TKey, TValue>>
    {
        private Cursor _cursor = new(map);

        public readonly KeyValuePair<TKey, TValue> Current => new(_cursor.Key, _cursor.Value);

        readonly object IEnumerator.Current => Current;

        public bool MoveNext() => _cursor.MoveNext();

        readonly void IEnumerator.Reset() => throw new NotSupportedException();

        public readonly void Dispose()
        {
        }
    }

    public struct KeyEnumerator(SortedMap<TKey, TValue> map) : IEnumerator<TKey>
    {
        private Cursor _cursor = new(map);

        public readonly TKey Current => _cursor.Key;

        readonly object IEnumerator.Current => Current;

        public bool MoveNext() => _cursor.MoveNext();

        readonly void IEnumerator.Reset() => throw new NotSupportedException();

        public readonly void Dispose()
        {
        }
    }

    public struct ValueEnumerator(SortedMap<TKey, TValue> map) : IEnumerator<TValue>
    {
        private Cursor _cursor = new(map);

        public readonly TValue Current => _cursor.Value;

        readonly object? IEnumerator.Current => Current;

        public bool MoveNext() => _cursor.MoveNext();

        readonly void IEnumerator.Reset() => throw new NotSupportedException();

        public readonly void Dispose()
        {
        }
    }

    private struct Cursor(SortedMap<TKey, TValue> map)
    {
        private readonly long _version = map._version;
        private int _page;
        private int _at = -1;

        public readonly TKey Key => map._pages[_page].Keys[_at];

        public readonly TValue Value => map._pages[_page].Values[_at];

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool MoveNext()
        {
            Invariant.Holds(_version == map._version);
            if (++_at < map._pages[_page].Count) return true;
            if (_page == map._pageCount - 1) return false;
            (_page, _at) = (_page + 1, 0);
            return true;
        }
    }
}
