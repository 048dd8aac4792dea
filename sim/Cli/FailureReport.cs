using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints the failures of a set of seeds while it runs.</summary>
/// <param name="mutant">Null for the real code.</param>
internal sealed class FailureReport(string? mutant)
{
    // One bug can fail thousands of seeds. So only the first failure of each rule gets this time.
    private static readonly TimeSpan ShrinkWithin = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _shown = [];

    public void Print(IWorldPlan plan, WorldResult result)
    {
        if (result.Failure is not { } failure) return;
        Console.WriteLine(failure.Message);
        Console.WriteLine(FailureLine.Of(plan.Seed, plan.Profile, mutant));
        if (!plan.IsShownWithFailure || !_shown.Add(failure.Checker)) return;
        // A single run of a plan that is not deterministic can keep every rule.
        foreach (var line in plan.Shrink(ShrinkWithin)?.Lines ?? plan.Lines()) Console.WriteLine(line);
    }
}
