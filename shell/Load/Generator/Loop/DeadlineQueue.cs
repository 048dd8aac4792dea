namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Connections that wait, each for one of a few lengths of time. Those that wait equally long end in
/// the order in which they began.</summary>
/// <param name="deadlineOf">When a connection has waited too long.</param>
internal sealed class DeadlineQueue<T>(Func<T, long> deadlineOf)
    where T : class
{
    private readonly List<(long Length, LinkedList<T> Waiting)> _lists = [];

    /// <summary>The one whose deadline is next.</summary>
    public T? First
    {
        get
        {
            var first = (T?)null;
            foreach (var (_, waiting) in _lists)
            {
                if (waiting.First?.Value is not { } one) continue;
                if (first is null || deadlineOf(one) < deadlineOf(first)) first = one;
            }

            return first;
        }
    }

    public void Add(LinkedListNode<T> place, long length)
    {
        foreach (var (known, waiting) in _lists)
        {
            if (known != length) continue;
            waiting.AddLast(place);
            return;
        }

        var list = new LinkedList<T>();
        list.AddLast(place);
        _lists.Add((length, list));
    }

    /// <summary>Its deadline has become a little later.</summary>
    public void Postpone(LinkedListNode<T> place)
    {
        var (list, before) = (place.List!, place);
        while (before.Next is { } next && deadlineOf(next.Value) < deadlineOf(place.Value)) before = next;
        if (before == place) return;
        list.Remove(place);
        list.AddAfter(before, place);
    }
}

internal static class Deadlines
{
    /// <summary>Takes a connection out of its queue; does nothing for one that does not wait.</summary>
    public static void Remove<T>(LinkedListNode<T> place) => place.List?.Remove(place);
}
