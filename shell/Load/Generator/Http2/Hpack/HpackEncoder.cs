using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

/// <summary>Writes the header blocks of one connection, in their order (RFC 7541).</summary>
internal sealed class HpackEncoder
{
    // The smallest size of the table since the last block, if the size has changed.
    private int? _smallest;

    public HeaderTable Table { get; } = new();

    /// <summary>The server keeps no larger table than this.</summary>
    public void Limit(long bytes)
    {
        var capacity = (int)Math.Min(bytes, HeaderTable.BytesMax);
        if (capacity == Table.Capacity) return;
        _smallest = Math.Min(_smallest ?? capacity, capacity);
        Table.Resize(capacity);
    }

    /// <summary>Begins a block with what the server must know of the table's size (RFC 7541, 4.2).</summary>
    public void Begin(ByteBuffer block)
    {
        if (_smallest is not { } smallest) return;
        _smallest = null;
        if (smallest < Table.Capacity) AddNumber(block, 0x20, 5, smallest);
        AddNumber(block, 0x20, 5, Table.Capacity);
        // This block must not be used a second time.
        Table.Resize(Table.Capacity);
    }

    /// <param name="mayRepeat">Whether later blocks are likely to have the same header.</param>
    public void Add(ByteBuffer block, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, bool mayRepeat)
    {
        var index = Table.Find(name, value, out var hasValue);
        if (hasValue)
        {
            AddNumber(block, 0x80, 7, index);
            return;
        }

        // One large header must not evict all others.
        var isAdded = mayRepeat
            && name.Length + value.Length + HeaderTable.EntryBytes <= Table.Capacity * 3 / 4;
        AddNumber(block, isAdded ? 0x40 : 0, isAdded ? 6 : 4, index);
        if (index == 0) AddText(block, name);
        AddText(block, value);
        if (isAdded) Table.Add(name, value);
    }

    private static void AddText(ByteBuffer block, ReadOnlySpan<byte> text)
    {
        var length = Huffman.EncodedLength(text);
        if (length >= text.Length)
        {
            AddNumber(block, 0, 7, text.Length);
            block.Add(text);
            return;
        }

        AddNumber(block, 0x80, 7, length);
        Huffman.Encode(text, block.GetSpan(length));
        block.Advance(length);
    }

    // RFC 7541, 5.1.
    private static void AddNumber(ByteBuffer block, int kind, int prefixBits, int number)
    {
        var room = block.GetSpan(6);
        var (full, length) = ((1 << prefixBits) - 1, 0);
        room[length++] = (byte)(kind | Math.Min(number, full));
        if (number >= full)
        {
            for (number -= full; number >= 0x80; number >>= 7) room[length++] = (byte)(number & 0x7F | 0x80);
            room[length++] = (byte)number;
        }

        block.Advance(length);
    }
}
