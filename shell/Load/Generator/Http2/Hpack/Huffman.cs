namespace Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

/// <summary>The Huffman code of header texts (RFC 7541, 5.2).</summary>
/// <remarks>The code is canonical: codes count up in the order of their lengths, then of their symbols. So
/// the lengths define it.</remarks>
internal static class Huffman
{
    private const int EndSymbol = 256;
    private const int BitsMax = 30;

    // The codes of all common characters are no longer.
    private const int ShortBits = 10;

    private static readonly uint[] Codes = new uint[EndSymbol + 1];
    private static readonly int[] InOrder = [.. Enumerable.Range(0, EndSymbol + 1).OrderBy(s => Lengths[s])];

    // Each code of InOrder, filled up with zeros to the longest length.
    private static readonly uint[] Starts = new uint[EndSymbol + 1];

    // By the next bits: 256 times the length of their code plus its symbol; 0 for a longer code.
    private static readonly ushort[] Short = new ushort[1 << ShortBits];

    static Huffman()
    {
        var start = 0u;
        for (var i = 0; i < InOrder.Length; i++)
        {
            var (symbol, length) = (InOrder[i], (int)Lengths[InOrder[i]]);
            (Starts[i], Codes[symbol]) = (start, start >> (BitsMax - length));
            if (length <= ShortBits)
            {
                Short.AsSpan((int)(start >> (BitsMax - ShortBits)), 1 << (ShortBits - length))
                    .Fill((ushort)((length << 8) | symbol));
            }

            start += 1u << (BitsMax - length);
        }
    }

    // RFC 7541, appendix B.
    private static ReadOnlySpan<byte> Lengths =>
    [
        13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28,
        28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28,
        6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6,
        5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
        13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
        7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6,
        15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5,
        6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28,
        20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23,
        24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24,
        22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23,
        21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
        26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25,
        19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27,
        20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23,
        26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26,
        30,
    ];

    /// <summary>The shortest code has 5 bits.</summary>
    public static int DecodedLengthMax(int bytes) => bytes * 8 / 5;

    public static int EncodedLength(ReadOnlySpan<byte> text)
    {
        var bits = 7L;
        foreach (var symbol in text) bits += Lengths[symbol];
        return (int)(bits / 8);
    }

    /// <param name="coded">Has room for <see cref="EncodedLength"/> bytes.</param>
    public static void Encode(ReadOnlySpan<byte> text, Span<byte> coded)
    {
        var (held, bits, at) = (0UL, 0, 0);
        foreach (var symbol in text)
        {
            held = (held << Lengths[symbol]) | Codes[symbol];
            for (bits += Lengths[symbol]; bits >= 8; bits -= 8)
                coded[at++] = (byte)((held >> (bits - 8)) & 0xFF);
        }

        if (bits > 0) coded[at] = (byte)(((held << (8 - bits)) | (0xFFUL >> bits)) & 0xFF);
    }

    /// <summary>The length of the text; -1 if the bytes are no valid code.</summary>
    /// <param name="text">Has room for <see cref="DecodedLengthMax"/> bytes.</param>
    public static int Decode(ReadOnlySpan<byte> coded, Span<byte> text)
    {
        // The next bit is the highest one.
        var (held, bits, read, written) = (0UL, 0, 0, 0);
        var table = Short;
        unchecked
        {
            while (true)
            {
                if (bits < BitsMax)
                {
                    for (; bits <= 56 && read < coded.Length; bits += 8)
                        held |= (ulong)coded[read++] << (56 - bits);
                }

                int entry = table[(int)(held >> (64 - ShortBits))];
                var (symbol, length) = entry > 0 ? (entry & 0xFF, entry >> 8) : LongCode(held);
                // Up to 7 ones fill the last byte.
                if (length > bits) return bits < 8 && held == ~(ulong.MaxValue >> bits) ? written : -1;
                if (symbol == EndSymbol) return -1;
                text[written++] = (byte)symbol;
                held <<= length;
                bits -= length;
            }
        }
    }

    private static (int Symbol, int Length) LongCode(ulong held)
    {
        var found = Starts.AsSpan().BinarySearch((uint)(held >> (64 - BitsMax)));
        var symbol = InOrder[found >= 0 ? found : ~found - 1];
        return (symbol, Lengths[symbol]);
    }
}
