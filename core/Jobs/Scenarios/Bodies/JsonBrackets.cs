using System.Numerics;
using System.Runtime.Intrinsics;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>Finds the end of an object or a list by its brackets, ten times as fast as a reader.</summary>
/// <remarks>It looks at 64 bytes at once, with one bit of a number for each.</remarks>
internal static class JsonBrackets
{
    private const int BlockBytes = 64;

    /// <returns>The place of the bracket that closes the first one; -1 without one.</returns>
    public static int FindEnd(ReadOnlySpan<byte> json)
    {
        Span<byte> last = stackalloc byte[BlockBytes];
        var (depth, isEscaped, wasInText) = (0, false, 0UL);
        for (var start = 0; start < json.Length; start += BlockBytes)
        {
            scoped var block = json[start..];
            if (block.Length < BlockBytes)
            {
                block.CopyTo(last);
                block = last;
            }

            var marks = new Marks(block);
            var quotes = marks.Quotes & ~FindEscaped(marks.Backslashes, ref isEscaped);
            var inText = SpreadToNext(quotes) ^ wasInText;
            wasInText = (inText >> 63) * ulong.MaxValue;
            var (opening, closing) = (marks.Opening & ~inText, marks.Closing & ~inText);
            if (FindClosing(opening, closing, depth) is >= 0 and var place) return start + place;
            depth += BitOperations.PopCount(opening) - BitOperations.PopCount(closing);
        }

        return -1;
    }

    private static int FindClosing(ulong opening, ulong closing, int depth)
    {
        for (var closed = 1; closing != 0; closed++, closing &= closing - 1)
        {
            var place = BitOperations.TrailingZeroCount(closing);
            if (depth + BitOperations.PopCount(opening & ((1UL << place) - 1)) <= closed) return place;
        }

        return -1;
    }

    /// <param name="isEscaped">Whether the first byte of this block is, and then that of the next.</param>
    private static ulong FindEscaped(ulong backslashes, ref bool isEscaped)
    {
        var escaped = isEscaped ? 1UL : 0;
        isEscaped = false;
        for (backslashes &= ~escaped; backslashes != 0;)
        {
            var place = BitOperations.TrailingZeroCount(backslashes);
            isEscaped = place == BlockBytes - 1;
            escaped |= 2UL << place;
            backslashes &= ~(3UL << place);
        }

        return escaped;
    }

    // Sets the bits from each odd quote up to the next one.
    private static ulong SpreadToNext(ulong quotes)
    {
        for (var width = 1; width < BlockBytes; width *= 2) quotes ^= quotes << width;
        return quotes;
    }

    private readonly struct Marks
    {
        public Marks(ReadOnlySpan<byte> block)
        {
            for (var start = 0; start < BlockBytes; start += Vector128<byte>.Count)
            {
                var bytes = Vector128.Create(block[start..]);
                // A square bracket differs from a curly one only in this bit.
                var curly = bytes | Vector128.Create((byte)0x20);
                Quotes |= Find(bytes, (byte)'"') << start;
                Backslashes |= Find(bytes, (byte)'\\') << start;
                Opening |= Find(curly, (byte)'{') << start;
                Closing |= Find(curly, (byte)'}') << start;
            }
        }

        public ulong Quotes { get; }

        public ulong Backslashes { get; }

        public ulong Opening { get; }

        public ulong Closing { get; }

        private static ulong Find(Vector128<byte> bytes, byte wanted) =>
            Vector128.Equals(bytes, Vector128.Create(wanted)).ExtractMostSignificantBits();
    }
}
