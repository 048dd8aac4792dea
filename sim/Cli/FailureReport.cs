using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints the failures of a set of seeds while it runs, and the story of the first one after
/// it.</summary>
/// <param name="mutant">Null for the real code.</param>
internal sealed class FailureReport(string? mutant)
{
    // One bug can fail thousands of seeds. So only the first failure of each rule gets this time.
    private static readonly TimeSpan ShrinkWithin = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _shown = [];
    private (IWorldPlan Plan, RunFailure Failure)? _first;

    public static void Tell(IWorldPlan plan, RunFailure failure, string command)
    {
        var story = new FailureStory();
        plan.Tell(story);
        story.Write(Console.Out, failure, command);
    }

    /// <summary>Returns whether a seed has failed.</summary>
    public bool TellFirst()
    {
        if (_first is not var (plan, failure)) return false;
        Tell(plan, failure, FailureLine.Of(plan.Seed, plan.Profile, mutant));
        return true;
    }

    public void Print(IWorldPlan plan, WorldResult result)
    {
        if (result.Failure is not { } failure) return;
        _first ??= (plan, failure);
        Console.WriteLine(failure.Message);
        Console.WriteLine(FailureLine.Of(plan.Seed, plan.Profile, mutant));
        if (!plan.IsShownWithFailure || !_shown.Add(failure.Checker)) return;
        // A single run of a plan that is not deterministic can keep every rule.
        foreach (var line in plan.Shrink(ShrinkWithin)?.Lines ?? plan.Lines()) Console.WriteLine(line);
    }
}
