namespace Hyperscale.Det.Foundations.Membership;

/// <summary>Natural logarithms of integers without floating point, so that every processor gets the same
/// result.</summary>
public static class NaturalLog
{
    private const int FractionBits = 20;

    /// <summary>2^30 ln(2).</summary>
    private const long Ln2 = 744_261_118;

    /// <summary>1000 ln(n), too low by at most 1; 0 for n up to 1.</summary>
    public static int Thousandths(int n)
    {
        if (n <= 1) return 0;
        var whole = System.Numerics.BitOperations.Log2((uint)n);
        // The binary logarithm of n / 2^whole, in fixed point with 30 bits. Squaring doubles a logarithm, so
        // each square that reaches 2 gives one bit.
        var x = ((long)n << 30) >> whole;
        long log = whole;
        for (var bit = 0; bit < FractionBits; bit++)
        {
            x = (x * x) >> 30;
            log <<= 1;
            if (x < 2L << 30) continue;
            x >>= 1;
            log++;
        }

        return (int)((((log * Ln2) >> FractionBits) * 1000) >> 30);
    }
}
