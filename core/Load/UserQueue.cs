namespace Hyperscale.Det.Load;

/// <summary>Users by a number such as an instant, the lowest first; equal ones in the order in which they
/// came. A binary heap, because a large load passes through it for each request.</summary>
internal sealed class UserQueue<T>
{
    private readonly List<(long Key, long Arrival, T User)> _heap = [];
    private long _arrivals;

    public int Count => _heap.Count;

    /// <summary><see cref="long.MaxValue"/> if it is empty.</summary>
    public long KeyMin => _heap.Count == 0 ? long.MaxValue : _heap[0].Key;

    public T First => _heap[0].User;

    public void Add(T user, long key)
    {
        _heap.Add((key, _arrivals++, user));
        for (var at = _heap.Count - 1; at > 0 && IsBefore(at, (at - 1) / 2); at = (at - 1) / 2)
            Swap(at, (at - 1) / 2);
    }

    public T Take()
    {
        var first = First;
        _heap[0] = _heap[^1];
        _heap.RemoveAt(_heap.Count - 1);
        for (int at = 0, child = 1; child < _heap.Count; at = child, child = (2 * at) + 1)
        {
            if (child + 1 < _heap.Count && IsBefore(child + 1, child)) child++;
            if (!IsBefore(child, at)) break;
            Swap(at, child);
        }

        return first;
    }

    private bool IsBefore(int a, int b) => _heap[a].Key == _heap[b].Key
        ? _heap[a].Arrival < _heap[b].Arrival
        : _heap[a].Key < _heap[b].Key;

    private void Swap(int a, int b) => (_heap[a], _heap[b]) = (_heap[b], _heap[a]);
}
