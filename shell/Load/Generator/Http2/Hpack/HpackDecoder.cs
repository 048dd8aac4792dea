using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

/// <summary>Takes the headers of a block.</summary>
internal interface IHeaderSink
{
    /// <summary>The texts are valid only during the call.</summary>
    void Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);
}

/// <summary>Reads the header blocks of one connection, in their order (RFC 7541).</summary>
internal sealed class HpackDecoder
{
    // With the prefix, this is more than any length or index that is allowed here.
    private const int NumberBitsMax = 28;

    private readonly ByteBuffer _texts = new();

    public HeaderTable Table { get; } = new();

    /// <summary>Reads a whole block. After false, the table is lost and so is the connection.</summary>
    /// <param name="sink">Null if nobody wants the headers. They change the table all the same.</param>
    public bool TryDecode(ReadOnlySpan<byte> block, IHeaderSink? sink)
    {
        // A new size comes only before the first header (RFC 7541, 4.2).
        while (block is [>= 0x20 and < 0x40, ..])
        {
            if (!TryReadNumber(ref block, 5, out var size) || size > HeaderTable.BytesMax) return false;
            Table.Resize(size);
        }

        while (!block.IsEmpty)
        {
            var isRead = block[0] switch
            {
                >= 0x80 => TryReadIndexed(ref block, sink),
                >= 0x40 => TryReadLiteral(ref block, isAdded: true, sink),
                >= 0x20 => false,
                _ => TryReadLiteral(ref block, isAdded: false, sink),
            };
            if (!isRead) return false;
        }

        return true;
    }

    // RFC 7541, 5.1.
    private static bool TryReadNumber(ref ReadOnlySpan<byte> block, int prefixBits, out int number)
    {
        var full = (1 << prefixBits) - 1;
        number = block[0] & full;
        block = block[1..];
        if (number < full) return true;
        for (var shift = 0; shift < NumberBitsMax && !block.IsEmpty; shift += 7)
        {
            var next = block[0];
            block = block[1..];
            number += (next & 0x7F) << shift;
            if (next < 0x80) return true;
        }

        return false;
    }

    private bool TryReadIndexed(ref ReadOnlySpan<byte> block, IHeaderSink? sink)
    {
        if (!TryReadNumber(ref block, 7, out var index) || index == 0 || index > Table.Count) return false;
        sink?.Take(Table.NameAt(index), Table.ValueAt(index));
        return true;
    }

    private bool TryReadLiteral(ref ReadOnlySpan<byte> block, bool isAdded, IHeaderSink? sink)
    {
        if (!TryReadNumber(ref block, isAdded ? 6 : 4, out var index) || index > Table.Count) return false;
        _texts.Clear();
        // The name is copied, because the new entry can evict the one that has it.
        if (index > 0) _texts.Add(Table.NameAt(index));
        else if (!TryReadText(ref block)) return false;
        var nameLength = _texts.Length;
        if (!TryReadText(ref block)) return false;
        var texts = _texts.Written.Span;
        sink?.Take(texts[..nameLength], texts[nameLength..]);
        if (isAdded) Table.Add(texts[..nameLength], texts[nameLength..]);
        return true;
    }

    private bool TryReadText(ref ReadOnlySpan<byte> block)
    {
        if (block.IsEmpty) return false;
        var isCoded = block[0] >= 0x80;
        if (!TryReadNumber(ref block, 7, out var length) || length > block.Length) return false;
        var text = block[..length];
        block = block[length..];
        if (!isCoded)
        {
            _texts.Add(text);
            return true;
        }

        var decoded = Huffman.Decode(text, _texts.GetSpan(Huffman.DecodedLengthMax(length)));
        if (decoded < 0) return false;
        _texts.Advance(decoded);
        return true;
    }
}
