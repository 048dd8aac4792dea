using Hyperscale.Det.Sim.Search.Coyote;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints what Coyote has found, and saves a schedule that breaks a rule. Each method returns
/// whether its search has passed.</summary>
/// <param name="mutant">The one that is active in core; null for the real core.</param>
internal sealed class CoyoteReport(string folder, string? mutant)
{
    public bool OfSearch(Suite suite, Explored result)
    {
        if (IsBroken(suite, result)) return false;
        Console.WriteLine($"{suite.Name}: {result.Schedules} schedules keep the rules");
        foreach (var goal in suite.Goals)
        {
            var count = result.Reached($"{goal}");
            Console.WriteLine($"    {goal}: {(count > 0 ? $"{count}" : "never; raise --iterations")}");
        }

        return true;
    }

    public bool OfCompleteSearch(Suite suite, Explored result)
    {
        if (IsBroken(suite, result)) return false;
        Console.WriteLine(
            $"{suite.Name}: all {result.Schedules} schedules of '{suite.Smallest.Name}' keep the rules");
        return true;
    }

    public bool OfHunt(Suite suite, PlantedBug bug, Explored result)
    {
        var isFound = result.Failure is { } failure && bug.Breaks.Contains(failure.Checker);
        var end = result.Failure is null ? $"not found in {result.Schedules} schedules; raise --iterations"
            : $"{(isFound ? "found" : "another rule is broken")} in schedule {result.Schedules}: "
                + result.Failure.Message;
        Console.WriteLine($"{suite.Name}: {bug.Name}: {end}");
        Save(result, bug.Name);
        return isFound;
    }

    private bool IsBroken(Suite suite, Explored result)
    {
        if (result.Failure is null) return false;
        Console.WriteLine($"{suite.Name}: broken in schedule {result.Schedules}: {result.Failure.Message}");
        Save(result, suite.Name);
        return true;
    }

    private void Save(Explored result, string name)
    {
        if (result.Broken is not { } schedule) return;
        var path = Path.Combine(folder, $"{name}.schedule");
        File.WriteAllText(path, schedule.Write());
        var option = mutant is null ? "" : $" --mutant {mutant}";
        Console.WriteLine($"    hyperscale-sim explore --coyote --replay {PathArgument.Of(path)}{option}");
    }
}
