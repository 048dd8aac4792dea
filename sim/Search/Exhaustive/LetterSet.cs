using System.Numerics;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>An immutable set of letters.</summary>
internal sealed class LetterSet
{
    private readonly ulong[] _words;

    private LetterSet(ulong[] words) => _words = words;

    public static LetterSet Of(IEnumerable<int> letters)
    {
        var words = new List<ulong>();
        foreach (var letter in letters)
        {
            while (words.Count <= letter / 64) words.Add(0);
            words[letter / 64] |= 1UL << (letter % 64);
        }

        return new LetterSet([.. words]);
    }

    /// <summary>Whether this set includes the other.</summary>
    public bool Covers(LetterSet other)
    {
        for (var i = 0; i < other._words.Length; i++)
        {
            var own = i < _words.Length ? _words[i] : 0;
            if ((other._words[i] & ~own) != 0) return false;
        }

        return true;
    }

    public IEnumerable<int> Letters()
    {
        for (var i = 0; i < _words.Length; i++)
            for (var rest = _words[i]; rest != 0; rest &= rest - 1)
                yield return (i * 64) + BitOperations.TrailingZeroCount(rest);
    }
}
