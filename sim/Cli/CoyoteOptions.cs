using System.CommandLine;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;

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
        Description = "Coyote: how it chooses the next event in a cluster.",
        DefaultValueFactory = _ => Strategy.PortfolioName,
    }.AcceptOnlyFromAmong([Strategy.PortfolioName, .. Strategy.All.Select(strategy => strategy.Name)]);

    private readonly Option<int> _iterations = SimCommands.NumberOption(
        "--iterations", 500, "Coyote: schedules of each suite's clusters.", 1, 10_000_000);

    private readonly Option<int> _seed =
        SimCommands.NumberOption("--seed", 1, "Coyote: seed of the first schedule.", 0, int.MaxValue);

    private readonly Option<bool> _planted = new("--planted")
    {
        Description = "Coyote: plants the bugs of each suite, and fails if one is not found.",
    };

    private readonly Option<int> _complete = SimCommands.NumberOption(
        "--complete", 0,
        "Coyote: runs all schedules of each suite's decisions, with up to so many failures of each kind.",
        0, 3);

    private readonly Option<bool> _coverage = new("--coverage")
    {
        Description = "Coyote: writes its coverage report of each suite into the folder of --schedules.",
    };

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
    public Option[] OfSearch =>
        [_suite, _strategy, _iterations, _seed, _planted, _complete, _coverage, _jobs, _folder];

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
        var report = new CoyoteReport(Console.Out, parsed.GetRequiredValue(_folder).ToString(), active);
        var passes = true;
        foreach (var suite in Suite.All.Where(suite => suite.Name == (parsed.GetValue(_suite) ?? suite.Name)))
        {
            List<Explored> results = [];
            passes &= Explore(parsed, suite, report, results);
            if (parsed.GetValue(_coverage)) report.OfCoverage(suite.Name, Explored.Sum(results).Report!);
        }

        return passes ? SimCommands.Ok : SimCommands.Failed;
    }

    private static bool IsGiven(ParseResult parsed, Option option) =>
        parsed.GetResult(option) is { Implicit: false };

    private static int Follow(FileInfo file)
    {
        var text = File.ReadAllText(file.FullName);
        if (SavedSchedule.Read(text, Suite.Programs, out var fault) is not { } schedule)
            return RunCommand.Refuse($"{file}: {fault}");
        var failure = schedule.Replay(step => Console.WriteLine($"== {step}"), Console.Out);
        if (failure?.Checker == EngineRun.Unfinished)
            return RunCommand.Refuse(
                $"{file}: the nodes leave this schedule; use the version and mutant that saved it");
        // The stack trace, if a machine has thrown.
        if (failure?.Checker is "invariants" or "no-exception") Console.WriteLine(failure.Detail);
        Console.WriteLine(failure is null ? "the schedule keeps the rules" : $"broken: {failure.Message}");
        return failure is null ? SimCommands.Ok : SimCommands.Failed;
    }

    /// <summary>Returns whether the suite has passed.</summary>
    /// <param name="results">Gets all that has run.</param>
    private bool Explore(ParseResult parsed, Suite suite, CoyoteReport report, List<Explored> results)
    {
        var (count, seed) = (parsed.GetValue(_iterations), (uint)parsed.GetValue(_seed));
        var strategy = Strategy.All.SingleOrDefault(one => one.Name == parsed.GetValue(_strategy));
        if (IsGiven(parsed, _complete))
        {
            return Run(suite.Decisions.Select(program => Batch.Complete(program, parsed.GetValue(_complete))))
                .Zip(suite.Decisions).All(one => report.OfCompleteSearch(suite.Name, one.Second, one.First));
        }

        if (!parsed.GetValue(_planted))
            return report.OfSample(suite, Sum(SuiteRunner.Samples(suite.Clusters, count, seed, strategy)));
        var passes = true;
        foreach (var bug in suite.Bugs)
            passes &= report.OfHunt(suite.Name, bug, Sum(SuiteRunner.Hunt(bug, count, seed, strategy)));
        return passes;

        Explored Sum(IEnumerable<Batch> batches) => Explored.Sum(Run(batches));

        List<Explored> Run(IEnumerable<Batch> batches)
        {
            var each = SuiteRunner.RunEach(batches, parsed.GetValue(_jobs), parsed.GetValue(_coverage));
            results.AddRange(each);
            return each;
        }
    }
}
