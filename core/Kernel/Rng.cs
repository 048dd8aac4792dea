using System.Numerics;

namespace Hyperscale.Det.Kernel;

/// <summary>A seeded random generator (xoshiro256**, seeded by SplitMix64) with named streams.</summary>
/// <remarks>A stream depends on (seed, purpose, entity, n), so adding or removing one does not change the
/// others. Source: Blackman and Vigna, "Scrambled linear pseudorandom number generators" (2021).</remarks>
public sealed class Rng
{
    private ulong _s0;
    private ulong _s1;
    private ulong _s2;
    private ulong _s3;

    public Rng(ulong seed)
    {
        unchecked
        {
            _s0 = Mix(seed += 0x9E3779B97F4A7C15UL);
            _s1 = Mix(seed += 0x9E3779B97F4A7C15UL);
            _s2 = Mix(seed += 0x9E3779B97F4A7C15UL);
            _s3 = Mix(seed + 0x9E3779B97F4A7C15UL);
        }
    }

    /// <summary>The stream for a purpose, entity and number.</summary>
    public static Rng Stream(ulong seed, string purpose, string entity = "", ulong n = 0) =>
        new(Draw(seed, purpose, entity, n));

    /// <summary>A single random value for these names. It also seeds the stream.</summary>
    public static ulong Draw(ulong seed, string purpose, string entity = "", ulong n = 0) =>
        Mix(Mix(Mix(Mix(seed) ^ HashText(purpose)) ^ HashText(entity)) ^ n);

    public ulong Next()
    {
        unchecked
        {
            var result = BitOperations.RotateLeft(_s1 * 5, 7) * 9;
            var t = _s1 << 17;
            _s2 ^= _s0;
            _s3 ^= _s1;
            _s1 ^= _s2;
            _s0 ^= _s3;
            _s2 ^= t;
            _s3 = BitOperations.RotateLeft(_s3, 45);
            return result;
        }
    }

    /// <summary>A value in [0, bound) with negligible bias (64-bit multiply-shift); bound &gt; 0.</summary>
    public long Below(long bound)
    {
        Invariant.Holds(bound > 0);
        return (long)Math.BigMul(Next(), (ulong)bound, out _);
    }

    /// <summary>A value from min to max, inclusive.</summary>
    public long Between(long min, long max)
    {
        Invariant.Holds(min <= max);
        return min + Below(max - min + 1);
    }

    public Duration Between(Duration min, Duration max) => new(Between(min.Nanoseconds, max.Nanoseconds));

    /// <summary>True with the probability <paramref name="numerator"/> /
    /// <paramref name="denominator"/>.</summary>
    public bool Chance(long numerator, long denominator) => Below(denominator) < numerator;

    public T Pick<T>(IReadOnlyList<T> items) => items[(int)Below(items.Count)];

    /// <summary>The items in a random order. A single item draws nothing.</summary>
    /// <remarks>A key of <c>OrderBy</c> must not draw: a native build computes it more often.</remarks>
    public List<T> Shuffle<T>(IEnumerable<T> items)
    {
        List<T> all = [.. items];
        if (all.Count < 2) return all;
        var drawn = all.Select(item => (Item: item, Key: Next())).ToList();
        return [.. drawn.OrderBy(one => one.Key).Select(one => one.Item)];
    }

    /// <summary>The final step of SplitMix64: a bijection in which every input bit affects all output
    /// bits.</summary>
    public static ulong Mix(ulong z)
    {
        unchecked
        {
            z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
            z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
            return z ^ (z >> 31);
        }
    }

    /// <summary>FNV-1a over UTF-16 code units. Unlike <c>string.GetHashCode</c>, it is the same on every
    /// machine.</summary>
    public static ulong HashText(string text)
    {
        unchecked
        {
            var hash = 0xCBF29CE484222325UL;
            foreach (var c in text) hash = (hash ^ c) * 0x100000001B3UL;
            return hash;
        }
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_s0);
        fingerprint.Add(_s1);
        fingerprint.Add(_s2);
        fingerprint.Add(_s3);
    }
}
