using System.Runtime.InteropServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Sorts non-negative numbers by their bits, which have the same order as the numbers.</summary>
internal static class SampleSorter
{
    private const int Digits = 8;
    private const int Values = 256;

    /// <summary>Below this many samples, comparing is faster.</summary>
    private const int ComparedMax = 128;

    /// <summary>The most samples of one call.</summary>
    public const int SamplesMax = 1 << 20;

    /// <param name="samples">Finite, without negative zero.</param>
    /// <param name="scratch">As long as <paramref name="samples"/>. Its contents are overwritten.</param>
    public static void Sort(Span<double> samples, Span<double> scratch)
    {
        Invariant.Holds(samples.Length <= SamplesMax);
        if (IsSorted(samples)) return;
        if (samples.Length <= ComparedMax)
        {
            samples.Sort();
            return;
        }

        var from = MemoryMarshal.Cast<double, ulong>(samples);
        var to = MemoryMarshal.Cast<double, ulong>(scratch)[..from.Length];
        Span<int> counts = stackalloc int[Digits * Values];
        counts.Clear();
        Count(from, counts);
        var isMoved = false;
        for (var digit = 0; digit < Digits; digit++)
        {
            var places = counts.Slice(digit * Values, Values);
            var shift = digit * 8;
            // A byte that is equal in all numbers does not affect the order.
            if (places[(byte)(from[0] >> shift & 0xFF)] == from.Length) continue;
            TurnIntoPlaces(places);
            Deal(from, to, places, shift);
            var dealt = to;
            to = from;
            from = dealt;
            isMoved = !isMoved;
        }

        if (isMoved) from.CopyTo(to);
    }

    private static bool IsSorted(ReadOnlySpan<double> samples)
    {
        for (var i = 1; i < samples.Length; i++)
            if (samples[i - 1] > samples[i]) return false;
        return true;
    }

    private static void Count(ReadOnlySpan<ulong> keys, Span<int> counts)
    {
        unchecked
        {
            foreach (var key in keys)
            {
                counts[(int)(key & 0xFF)]++;
                counts[(int)((key >> 8) & 0xFF) + Values]++;
                counts[(int)((key >> 16) & 0xFF) + (2 * Values)]++;
                counts[(int)((key >> 24) & 0xFF) + (3 * Values)]++;
                counts[(int)((key >> 32) & 0xFF) + (4 * Values)]++;
                counts[(int)((key >> 40) & 0xFF) + (5 * Values)]++;
                counts[(int)((key >> 48) & 0xFF) + (6 * Values)]++;
                counts[(int)(key >> 56) + (7 * Values)]++;
            }
        }
    }

    private static void TurnIntoPlaces(Span<int> counts)
    {
        unchecked
        {
            var place = 0;
            foreach (ref var count in counts) (count, place) = (place, place + count);
        }
    }

    private static void Deal(ReadOnlySpan<ulong> from, Span<ulong> to, Span<int> places, int shift)
    {
        unchecked
        {
            foreach (var key in from) to[places[(byte)(key >> shift)]++] = key;
        }
    }
}
