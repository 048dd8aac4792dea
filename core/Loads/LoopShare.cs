namespace Hyperscale.Det.Loads;

/// <summary>Which part of all users or arrivals a loop has: number <paramref name="Index"/>, and every
/// <paramref name="Count"/>-th one after it.</summary>
public readonly record struct LoopShare(int Index, int Count)
{
    /// <summary>How many of the first <paramref name="all"/> it has.</summary>
    public long Of(long all) => all <= Index ? 0 : ((all - Index - 1) / Count) + 1;

    /// <summary>The number among all of this loop's n-th, from 0.</summary>
    public long NumberOf(long own) => (own * Count) + Index;
}
