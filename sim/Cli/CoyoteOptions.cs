using System.CommandLine;
using Hyperscale.Det.Sim.Coyote;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The options of <c>explore --coyote</c>, and the runs that they ask for.</summary>
/// <param name="active">The mutant that is active in core; null for the real core.</param>
internal sealed class CoyoteOptions(string? active)
{
    private readonly Option<string> _suite = new Option<string>("--suite")
    {
        Description = "Coyote: runs only this suite.",
    }.AcceptOnlyFromAmong([.. Suite.All.Select(suite => suite.Name)]);

    private readonly Option<string> _strategy = new Option<string>("--strategy")
    {
        Description = "Coyote: how it chooses the next node.",
        DefaultValueFactory = _ => Strategy.Portfolio.Name,
    }.AcceptOnlyFromAmong([.. Strategy.All.Select(strategy => strategy.Name)]);

    private readonly Option<int> _iterations =
        SimCommands.NumberOption("--iterations", 50, "Coyote: schedules of each suite.", 1, 10_000_000);

    private readonly Option<int> _seed =
        SimCommands.NumberOption("--seed", 1, "Coyote: seed of the first schedule.", 0, int.MaxValue);

    private readonly Option<bool> _planted = new("--planted")
    {
        Description = "Coyote: plants the bugs of each suite, and fails if one is not found.",
    };

    private readonly Option<int> _complete = SimCommands.NumberOption(
        "--complete", 0, "Coyote: runs all schedules of a small cluster with up to so many deviations.", 0,
        Suite.DeviationsMax);

    private readonly Option<DirectoryInfo> _folder = new("--schedules")
    {
        Description = "Coyote: the folder for schedules that break a rule.",
        DefaultValueFactory = _ => new DirectoryInfo("."),
    };

    public Option<FileInfo> Replay { get; } = new Option<FileInfo>("--replay")
    {
        Description = "Coyote: follows a saved schedule, and prints what the nodes do.",
    }.AcceptExistingOnly();

    /// <summary>All options but <see cref="Replay"/>.</summary>
    public Option[] OfSearch => [_suite, _strategy, _iterations, _seed, _planted, _complete, _folder];

    /// <summary>Returns the exit code.</summary>
    public int Run(ParseResult parsed)
    {
        if (parsed.GetValue(Replay) is { } file) return Follow(file);
        // A bad folder must not cost the result of a long search.
        parsed.GetRequiredValue(_folder).Create();
        var isComplete = IsGiven(_complete);
        Option[] ofSuites = [_suite, _strategy, _iterations, _seed];
        if (isComplete && Array.Find(ofSuites, IsGiven) is { } unused)
            return RunCommand.Refuse($"{unused.Name} has no effect with --complete; leave it out");
        var passes = true;
        var suites = isComplete ? [Suite.Complete(parsed.GetValue(_complete))] : Suite.All;
        foreach (var suite in suites.Where(suite => suite.Name == (parsed.GetValue(_suite) ?? suite.Name)))
        {
            if (!parsed.GetValue(_planted)) passes &= Check(parsed, suite);
            else foreach (var bug in suite.Bugs) passes &= Hunt(parsed, suite, bug);
        }

        return passes ? SimCommands.Ok : SimCommands.Failed;

        bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };
    }

    private bool Check(ParseResult parsed, Suite suite)
    {
        var result = Explore(parsed, suite, null);
        if (result.Violation is not null)
        {
            Console.WriteLine($"{suite.Name}: broken in schedule {result.Schedules}: {result.Violation}");
            Save(parsed, result, suite.Name);
            return false;
        }

        Console.WriteLine($"{suite.Name}: {result.Schedules} schedules keep the rules");
        foreach (var (goal, count) in suite.Goals.Zip(result.Reached))
            Console.WriteLine($"    {goal.Name}: {(count > 0 ? $"{count}" : "never; raise --iterations")}");
        return true;
    }

    private bool Hunt(ParseResult parsed, Suite suite, PlantedBug bug)
    {
        var result = Explore(parsed, suite, bug);
        var isFound = result.Violation?.Contains(bug.Breaks, StringComparison.Ordinal) == true;
        var end = isFound ? $"found in schedule {result.Schedules}: {result.Violation}"
            : result.Violation is null ? $"not found in {result.Schedules} schedules; raise --iterations"
            : $"another rule is broken in schedule {result.Schedules}: {result.Violation}";
        Console.WriteLine($"{suite.Name}: {bug.Name}: {end}");
        Save(parsed, result, bug.Name);
        return isFound;
    }

    private SuiteResult Explore(ParseResult parsed, Suite suite, PlantedBug? bug) =>
        suite.Name == Suite.CompleteName
            ? SuiteRunner.Explore(suite, bug, Strategy.DepthFirst, int.MaxValue, seed: 0)
            : SuiteRunner.Explore(
                suite, bug, Strategy.All.Single(strategy => strategy.Name == parsed.GetValue(_strategy)),
                parsed.GetValue(_iterations), parsed.GetValue(_seed));

    private void Save(ParseResult parsed, SuiteResult result, string name)
    {
        if (result.Broken is not { } schedule) return;
        var path = Path.Combine(parsed.GetRequiredValue(_folder).ToString(), $"{name}.schedule");
        File.WriteAllText(path, schedule.ToText());
        var mutant = active is null ? "" : $" --mutant {active}";
        Console.WriteLine($"    hyperscale-sim explore --coyote --replay {PathArgument.Of(path)}{mutant}");
    }

    private static int Follow(FileInfo file)
    {
        if (Schedule.Read(File.ReadAllText(file.FullName), out var fault) is not { } schedule)
            return Refuse(file, fault);
        var violation = SuiteRunner.Replay(schedule, Console.Out, out var fits);
        if (!fits)
            return Refuse(file, "the nodes leave this schedule; use the version and mutant that saved it");
        Console.WriteLine(violation is null ? "the schedule keeps the rules" : $"broken: {violation}");
        return violation is null ? SimCommands.Ok : SimCommands.Failed;
    }

    private static int Refuse(FileInfo file, string reason)
    {
        Console.Error.WriteLine($"{file}: {reason}");
        return SimCommands.Usage;
    }
}
