namespace Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

/// <summary>The headers that one direction of a connection knows by number: the static ones, then the latest
/// ones that were added (RFC 7541, 2.3).</summary>
internal sealed class HeaderTable
{
    /// <summary>The size that a table begins with. Neither of ours gets larger.</summary>
    public const int BytesMax = 4096;

    /// <summary>What an entry counts besides its name and value.</summary>
    public const int EntryBytes = 32;

    // Entries and their texts lie oldest first, and move to the front when the end is reached.
    private (int Start, int NameLength, int Length)[] _entries = new (int, int, int)[8];
    private byte[] _texts = new byte[256];
    private int _oldest;
    private int _next;
    private int _textEnd;

    public int Capacity { get; private set; } = BytesMax;

    /// <summary>The size of the added entries, as the RFC counts it.</summary>
    public int Size { get; private set; }

    /// <summary>The highest index.</summary>
    public int Count => StaticTable.Count + _next - _oldest;

    /// <summary>Grows whenever an index may get another meaning.</summary>
    public long Version { get; private set; }

    /// <param name="index">From 1 to <see cref="Count"/>.</param>
    public ReadOnlySpan<byte> NameAt(int index)
    {
        if (index <= StaticTable.Count) return StaticTable.NameAt(index);
        var (start, nameLength, _) = _entries[_next + StaticTable.Count - index];
        return _texts.AsSpan(start, nameLength);
    }

    public ReadOnlySpan<byte> ValueAt(int index)
    {
        if (index <= StaticTable.Count) return StaticTable.ValueAt(index);
        var (start, nameLength, length) = _entries[_next + StaticTable.Count - index];
        return _texts.AsSpan(start + nameLength, length - nameLength);
    }

    /// <summary>The index of a header, or else of its name; 0 if neither has one.</summary>
    public int Find(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, out bool hasValue)
    {
        var named = 0;
        hasValue = true;
        for (var index = 1; index <= Count; index++)
        {
            if (!NameAt(index).SequenceEqual(name)) continue;
            if (ValueAt(index).SequenceEqual(value)) return index;
            if (named == 0) named = index;
        }

        hasValue = false;
        return named;
    }

    public void Resize(int capacity)
    {
        Capacity = capacity;
        EvictTo(capacity);
    }

    /// <summary>Adds a header, whose texts must not lie in this table.</summary>
    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        var length = name.Length + value.Length;
        // An entry that is too large empties the table (RFC 7541, 4.4).
        EvictTo(Math.Max(0, Capacity - length - EntryBytes));
        if (length + EntryBytes > Capacity) return;
        if (_next == _entries.Length || _textEnd + length > _texts.Length) MakeRoom(length);
        name.CopyTo(_texts.AsSpan(_textEnd));
        value.CopyTo(_texts.AsSpan(_textEnd + name.Length));
        _entries[_next++] = (_textEnd, name.Length, length);
        _textEnd += length;
        Size += length + EntryBytes;
    }

    private void EvictTo(int size)
    {
        Version++;
        while (Size > size) Size -= _entries[_oldest++].Length + EntryBytes;
    }

    // Afterwards at least a third is free, so entries move seldom.
    private void MakeRoom(int length)
    {
        var start = _oldest < _next ? _entries[_oldest].Start : _textEnd;
        _texts.AsSpan(start.._textEnd).CopyTo(_texts);
        _entries.AsSpan(_oldest.._next).CopyTo(_entries);
        (_oldest, _next, _textEnd) = (0, _next - _oldest, _textEnd - start);
        foreach (ref var entry in _entries.AsSpan(0, _next)) entry.Start -= start;
        if (3 * _next > 2 * _entries.Length) Array.Resize(ref _entries, 2 * _next);
        if (3 * (_textEnd + length) > 2 * _texts.Length) Array.Resize(ref _texts, 2 * (_textEnd + length));
    }
}
