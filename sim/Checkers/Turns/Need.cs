using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>What a workflow needs to start: this many cores on each of this many workers.</summary>
/// <remarks>The checkers share no code with the scheduler, so that they do not share its mistakes.</remarks>
internal readonly record struct Need(int Cores, int Workers)
{
    public static Need Of(WorkflowSpec workflow) => new(workflow.Cores, workflow.Part.Count);

    /// <summary>One for each workflow, however many workers share it; largest first.</summary>
    public static List<Need> List(IEnumerable<WorkflowSpec> workflows) =>
        [.. workflows.Where(one => one.Part.Index == 0).Select(Of).OrderByDescending(need => need.Cores)];

    /// <summary>Whether all needs fit at once, be it that a scheduler fills the emptiest workers first or the
    /// fullest.</summary>
    /// <param name="needs">Largest first.</param>
    /// <param name="free">The free cores of each worker.</param>
    public static bool Fit(IReadOnlyList<Need> needs, int[] free) =>
        needs.All(need => need.FitsOn(free))
        && (needs.Count == 1 || (Fit(needs, [.. free], onEmptiest: true) && Fit(needs, [.. free], false)));

    public bool FitsOn(int[] free)
    {
        var workers = 0;
        foreach (var cores in free)
            if (cores >= Cores) workers++;
        return workers >= Workers;
    }

    private static bool Fit(IReadOnlyList<Need> needs, int[] free, bool onEmptiest)
    {
        foreach (var need in needs)
        {
            if (!need.FitsOn(free)) return false;
            Array.Sort(free);
            var first = onEmptiest ? free.Length - need.Workers : free.Count(cores => cores < need.Cores);
            for (var i = 0; i < need.Workers; i++) free[first + i] -= need.Cores;
        }

        return true;
    }
}
