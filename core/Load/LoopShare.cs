using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Load;

/// <summary>Which part of all users or arrivals a loop has: number <paramref name="Index"/>, and every
/// <paramref name="Count"/>-th one after it.</summary>
public readonly record struct LoopShare(int Index, int Count)
{
    /// <summary>If the users or arrivals are those of a total, the part that the loops share.</summary>
    public LoadPart? Within { get; init; }

    /// <summary>How many of the first <paramref name="all"/> it has.</summary>
    public long Of(long all) => new WorkflowPart(Index, Count).Of(Within?.Of(all) ?? all);

    /// <summary>The number among all of this loop's n-th, from 0.</summary>
    public long NumberOf(long own) => Within?.NumberOf((own * Count) + Index) ?? ((own * Count) + Index);
}
