using Hyperscale.Det.Jobs;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>What the workflows need that a job begins with.</summary>
public sealed record Beginning(IReadOnlyList<CoreNeed> Needs)
{
    public int Cores { get; } = Needs.Sum(need => need.Cores * need.Workers);

    /// <summary>Cores of the largest one.</summary>
    public int Largest { get; } = Needs.Max(need => need.Cores);

    public static Beginning Of(JobSpec spec) => new(
    [
        .. spec.Workflows.Where(workflow => workflow is { IsFirst: true, Part.Index: 0 }).Select(CoreNeed.Of),
    ]);

    /// <summary>Whether all of it fits at once, placed as a manager does: the largest workflow first, on the
    /// workers with the most cores.</summary>
    public bool FitsOn(CoresByWorker workers)
    {
        if (Needs is [var only]) return workers.CountWith(only.Cores) >= only.Workers;
        List<int> free =
        [
            .. workers.Sizes.SelectMany(size => Enumerable.Repeat(size.Cores, size.Workers))
                .Take(Needs.Sum(need => need.Workers)),
        ];
        foreach (var need in Needs.OrderByDescending(need => need.Cores))
        {
            free.Sort();
            if (free.Count < need.Workers || free[^need.Workers] < need.Cores) return false;
            for (var i = 1; i <= need.Workers; i++) free[^i] -= need.Cores;
        }

        return true;
    }
}
