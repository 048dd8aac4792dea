using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Kernel;

/// <summary>The order of keys: ordinal for texts, and the type's own for all others.</summary>
internal static class KeyOrder
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Compare<TKey>(TKey a, TKey b) =>
        a is string text ? string.CompareOrdinal(text, b as string) : Comparer<TKey>.Default.Compare(a, b);

    /// <summary>The key's index; if it is missing, the complement of where it belongs.</summary>
    public static int Search<TKey>(TKey[] keys, int count, TKey key)
    {
        var (low, high) = (0, count - 1);
        while (low <= high)
        {
            var middle = (low + high) >> 1;
            var order = Compare(keys[middle], key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }
}
