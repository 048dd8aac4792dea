using System.Collections.Concurrent;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Gives numbers to .NET's objects, as the ports name files and sockets by number.</summary>
internal sealed class Descriptors<T>
    where T : class
{
    private readonly ConcurrentDictionary<int, T> _open = new();
    private int _last;

    public T this[int descriptor] => _open[descriptor];

    public int Add(T item)
    {
        while (true)
        {
            var descriptor = Interlocked.Increment(ref _last) & int.MaxValue;
            if (_open.TryAdd(descriptor, item)) return descriptor;
        }
    }

    /// <summary>Null if it was closed already.</summary>
    public T? Remove(int descriptor) => _open.TryRemove(descriptor, out var item) ? item : null;
}
