using System.CommandLine;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Small;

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
        Description = "Coyote: how it chooses when a fault strikes.",
        DefaultValueFactory = _ => Strategy.PortfolioName,
    }.AcceptOnlyFromAmong([Strategy.PortfolioName, .. Strategy.All.Select(strategy => strategy.Name)]);

    private readonly Option<int> _iterations =
        SimCommands.NumberOption("--iterations", 500, "Coyote: schedules of each suite.", 1, 10_000_000);

    private readonly Option<int> _seed =
        SimCommands.NumberOption("--seed", 1, "Coyote: seed of the first schedule.", 0, int.MaxValue);

    private readonly Option<bool> _planted = new("--planted")
    {
        Description = "Coyote: plants the bugs of each suite, and fails if one is not found.",
    };

    private readonly Option<int> _complete = SimCommands.NumberOption(
        "--complete", 0,
        "Coyote: runs all schedules of each suite's smallest cluster with up to so many faults.", 0, 3);

    private readonly Option<int> _jobs = SimCommands.JobsOption();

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
    public Option[] OfSearch => [_suite, _strategy, _iterations, _seed, _planted, _complete, _jobs, _folder];

    /// <summary>Returns the exit code.</summary>
    public int Run(ParseResult parsed)
    {
        if (parsed.GetValue(Replay) is { } file) return Follow(file);
        // A bad folder must not cost the result of a long search.
        parsed.GetRequiredValue(_folder).Create();
        Option[] ofSamples = [_strategy, _iterations, _planted];
        if (IsGiven(parsed, _complete) && Array.Find(ofSamples, one => IsGiven(parsed, one)) is { } unused)
            return RunCommand.Refuse($"{unused.Name} has no effect with --complete; leave it out");
        if (parsed.GetValue(_jobs) < 1) return RunCommand.Refuse("--jobs is at least 1");
        var (passes, report) = (true, new CoyoteReport(parsed.GetRequiredValue(_folder).ToString(), active));
        foreach (var suite in Suite.All.Where(suite => suite.Name == (parsed.GetValue(_suite) ?? suite.Name)))
        {
            if (parsed.GetValue(_planted))
            {
                foreach (var bug in suite.Bugs)
                    passes &= report.OfHunt(suite, bug, Explore(parsed, suite, bug));
                continue;
            }

            var result = Explore(parsed, suite, null);
            passes &= IsGiven(parsed, _complete)
                ? report.OfCompleteSearch(suite, result)
                : report.OfSearch(suite, result);
        }

        return passes ? SimCommands.Ok : SimCommands.Failed;
    }

    private static bool IsGiven(ParseResult parsed, Option option) =>
        parsed.GetResult(option) is { Implicit: false };

    private Explored Explore(ParseResult parsed, Suite suite, PlantedBug? bug)
    {
        var seed = (uint)parsed.GetValue(_seed);
        if (IsGiven(parsed, _complete))
            return SuiteRunner.Complete(suite, parsed.GetValue(_complete), seed, bug).Run();
        var strategy = Strategy.All.SingleOrDefault(one => one.Name == parsed.GetValue(_strategy));
        return SuiteRunner.Run(
            SuiteRunner.BatchesOf(suite, parsed.GetValue(_iterations), seed, strategy, bug),
            parsed.GetValue(_jobs));
    }

    private static int Follow(FileInfo file)
    {
        if (PlanCommand.Read(file) is not { } plan) return SimCommands.Usage;
        if (plan is not SmallPlan { Moves: { } moves } schedule)
            return RunCommand.Refuse($"{file}: is no schedule; run it with replay --plan");
        var result = schedule.Play(Console.Out);
        if (result.Failure is { } failure)
        {
            Console.WriteLine($"broken: {failure.Message}");
            return SimCommands.Failed;
        }

        if (result.Moves.Count < moves.Count)
        {
            return RunCommand.Refuse(
                $"{file}: the nodes leave this schedule; use the version and mutant that saved it");
        }

        Console.WriteLine("the schedule keeps the rules");
        return SimCommands.Ok;
    }
}
