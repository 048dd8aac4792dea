namespace Hyperscale.Det.Kernel.Wire;

/// <summary>The last values that were slow to read or write, such as the steps of a job. Every status of a
/// job has them again. The values must be immutable, so the cache changes no result.</summary>
/// <remarks>It is for one thread. Its values can hold secrets, and it keeps them until others come.</remarks>
public sealed class WireCache
{
    private const int EntriesMax = 64;

    private readonly (object Key, object Value)[] _entries = new (object, object)[EntriesMax];
    private int _next;

    /// <summary>What these bytes were read as; null if that is not known.</summary>
    internal T? FindRead<T>(ReadOnlySpan<byte> bytes)
        where T : class
    {
        foreach (var (key, value) in _entries)
            if (key is byte[] known && bytes.SequenceEqual(known) && value is T found) return found;
        return null;
    }

    /// <summary>What this very object was written as; null if that is not known.</summary>
    internal T? FindWritten<T>(object source)
        where T : class
    {
        foreach (var (key, value) in _entries)
            if (ReferenceEquals(key, source) && value is T found) return found;
        return null;
    }

    /// <param name="key">The bytes that were read, or the object that was written.</param>
    internal void Add(object key, object value)
    {
        _entries[_next] = (key, value);
        _next = (_next + 1) % EntriesMax;
    }
}
