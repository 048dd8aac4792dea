using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Hyperscale.Det.Kernel;

/// <summary>A dictionary in the order of its keys. Texts have ordinal order.</summary>
/// <remarks>The entries are in sorted pages, and most maps have only one. Unlike SortedDictionary, it has no
/// object for each entry, and a loop over it allocates nothing.</remarks>
[SuppressMessage("Naming", "CA1710", Justification = "SortedDictionary is the type that it replaces.")]
public sealed partial class SortedMap<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    private const int PageEntriesMax = 128;

    // A page is empty only if it is the only one.
    private Page[] _pages = [new Page([], [], 0)];
    private int _pageCount = 1;
    private long _version;

    public SortedMap()
    {
    }

    public SortedMap(IEnumerable<KeyValuePair<TKey, TValue>> entries)
    {
        foreach (var (key, value) in entries) Add(key, value);
    }

    public int Count { get; private set; }

    public KeyCollection Keys => field ??= new KeyCollection(this);

    public ValueCollection Values => field ??= new ValueCollection(this);

    /// <summary>The lowest key; the default if there is none.</summary>
    public TKey? KeyMin => Count == 0 ? default : _pages[0].Keys[0];

    /// <summary>The highest key; the default if there is none.</summary>
    public TKey? KeyMax => Count == 0 ? default : _pages[_pageCount - 1].LastKey;

    IEnumerable<TKey> IReadOnlyDictionary<TKey, TValue>.Keys => Keys;

    IEnumerable<TValue> IReadOnlyDictionary<TKey, TValue>.Values => Values;

    public TValue this[TKey key]
    {
        get => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"no key {key}");
        set
        {
            var at = Find(key, out var page);
            if (at >= 0) _pages[page].Values[at] = value;
            else Insert(page, ~at, key, value);
        }
    }

    public bool ContainsKey(TKey key) => Find(key, out _) >= 0;

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var at = Find(key, out var page);
        value = at >= 0 ? _pages[page].Values[at] : default;
        return at >= 0;
    }

    public TValue? GetValueOrDefault(TKey key) => TryGetValue(key, out var value) ? value : default;

    /// <exception cref="ArgumentException">The key is there already.</exception>
    public void Add(TKey key, TValue value)
    {
        if (!TryAdd(key, value)) throw new ArgumentException($"key {key} is there already", nameof(key));
    }

    public bool TryAdd(TKey key, TValue value)
    {
        var at = Find(key, out var page);
        if (at < 0) Insert(page, ~at, key, value);
        return at < 0;
    }

    public bool Remove(TKey key) => Remove(key, out _);

    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        value = default;
        var at = Find(key, out var page);
        if (at < 0) return false;
        value = _pages[page].Values[at];
        _pages[page].RemoveAt(at);
        Count--;
        _version++;
        if (_pageCount > 1) JoinIfSparse(Math.Max(0, page - 1));
        return true;
    }

    public void Clear()
    {
        if (Count == 0) return;
        if (_pageCount > 1) _pages = [_pages[0]];
        _pages[0].CutTo(0);
        (_pageCount, Count) = (1, 0);
        _version++;
    }

    /// <summary>The entries, highest key first.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Reverse()
    {
        var version = _version;
        for (var page = _pageCount - 1; page >= 0; page--)
        {
            for (var at = _pages[page].Count - 1; at >= 0; at--)
            {
                yield return new(_pages[page].Keys[at], _pages[page].Values[at]);
                Invariant.Holds(version == _version);
            }
        }
    }

    public Enumerator GetEnumerator() => new(this);

    IEnumerator<KeyValuePair<TKey, TValue>> IEnumerable<KeyValuePair<TKey, TValue>>.GetEnumerator() =>
        GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The key's index in its page; if it is missing, the complement of where it belongs.</summary>
    private int Find(TKey key, out int page)
    {
        var (low, high) = (0, _pageCount - 1);
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (KeyOrder.Compare(_pages[middle].LastKey, key) < 0) low = middle + 1;
            else high = middle;
        }

        page = low;
        return KeyOrder.Search(_pages[low].Keys, _pages[low].Count, key);
    }

    private void Insert(int page, int at, TKey key, TValue value)
    {
        _pages[page].Insert(at, key, value);
        Count++;
        _version++;
        if (_pages[page].Count < PageEntriesMax) return;
        if (_pageCount == _pages.Length) Array.Resize(ref _pages, _pageCount * 2);
        Array.Copy(_pages, page + 1, _pages, page + 2, _pageCount++ - page - 1);
        (_pages[page], _pages[page + 1]) = _pages[page].Halves();
    }

    /// <summary>Joins a page with the next if one of them is empty or both have few entries.</summary>
    private void JoinIfSparse(int page)
    {
        var (left, right) = (_pages[page], _pages[page + 1]);
        if (left.Count > 0 && right.Count > 0 && left.Count + right.Count > PageEntriesMax / 2) return;
        for (var at = 0; at < right.Count; at++) left.Insert(left.Count, right.Keys[at], right.Values[at]);
        _pages[page] = left;
        Array.Copy(_pages, page + 2, _pages, page + 1, --_pageCount - page - 1);
        _pages[_pageCount] = default;
    }

    private struct Page(TKey[] keys, TValue[] values, int count)
    {
        public TKey[] Keys = keys;
        public TValue[] Values = values;
        public int Count = count;

        public readonly TKey LastKey => Keys[Count - 1];

        public void Insert(int at, TKey key, TValue value)
        {
            if (Count == Keys.Length)
            {
                Array.Resize(ref Keys, Math.Max(2, Count * 2));
                Array.Resize(ref Values, Keys.Length);
            }

            if (at < Count) Move(at, at + 1);
            (Keys[at], Values[at]) = (key, value);
            Count++;
        }

        public void RemoveAt(int at)
        {
            if (at < Count - 1) Move(at + 1, at);
            CutTo(Count - 1);
        }

        public void CutTo(int length)
        {
            for (; Count > length; Count--) (Keys[Count - 1], Values[Count - 1]) = (default!, default!);
        }

        public readonly (Page Low, Page High) Halves()
        {
            var half = Count / 2;
            return (
                new Page(Keys[..half], Values[..half], half),
                new Page(Keys[half..Count], Values[half..Count], Count - half));
        }

        private readonly void Move(int from, int to)
        {
            Array.Copy(Keys, from, Keys, to, Count - from);
            Array.Copy(Values, from, Values, to, Count - from);
        }
    }
}
