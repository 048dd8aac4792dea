using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cli.Pages;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The options of <c>explore --coyote</c>, and the runs that they ask for.</summary>
/// <param name="active">The mutant that is active in core; null for the real core.</param>
internal sealed class CoyoteOptions(string? active)
{
    private readonly Option<string> _suite = new Option<string>("--suite")
    {
        Description = "Coyote: run only this suite",
        HelpName = "NAME",
    }.AcceptOnlyFromAmong([.. Suite.All.Select(suite => suite.Name)]);

    private readonly Option<string> _strategy = new Option<string>("--strategy")
    {
        Description = "Coyote: how it chooses the next event in a cluster",
        HelpName = "NAME",
        DefaultValueFactory = _ => Strategy.Portfolio.Name,
    }.AcceptOnlyFromAmong([.. Strategy.All.Select(strategy => strategy.Name)]);

    private readonly Option<int> _iterations = SimCommands.NumberOption(
        "--iterations", 500,
        "Coyote: random schedules of each suite; with --bound, a limit for each search", 1, 10_000_000);

    private readonly Option<int> _seed =
        SimCommands.NumberOption("--seed", 1, "Coyote: seed of the first schedule", 0, int.MaxValue);

    private readonly Option<bool> _planted = new("--planted")
    {
        Description = "Coyote: plant the bugs of each suite, and fail if one is not found",
    };

    private readonly Option<int> _complete = SimCommands.NumberOption(
        "--complete", 0,
        "Coyote: try every order of each decision, with up to N failures of each kind",
        0, 3);

    private readonly Option<int> _bound = SimCommands.NumberOption(
        "--bound", 0,
        "Coyote: try every order of real nodes with up to N faults or reorderings",
        0, 3);

    private readonly Option<bool> _coverage = new("--coverage")
    {
        Description = "Coyote: write its coverage report of each suite into the folder of --schedules",
    };

    private readonly Option<int> _jobs = SimCommands.JobsOption();

    private readonly Option<DirectoryInfo> _folder = new("--schedules")
    {
        Description = "Coyote: the folder for schedules that break a rule",
        DefaultValueFactory = _ => new DirectoryInfo("."),
    };

    public Option<FileInfo> Replay { get; } = new Option<FileInfo>("--replay")
    {
        Description = "Coyote: repeat a saved schedule, and print what the nodes do",
    }.AcceptExistingOnly();

    /// <summary>For <see cref="Replay"/>.</summary>
    public WatchOptions Watch { get; } = new();

    /// <summary>The options of a search.</summary>
    public Option[] OfSearch =>
        [_suite, _strategy, _iterations, _seed, _planted, _complete, _bound, _coverage, _jobs, _folder];

    /// <summary>Returns the exit code.</summary>
    public int Run(ParseResult parsed)
    {
        if (parsed.GetValue(Replay) is { } file) return Follow(parsed, file);
        // A bad folder must not cost the result of a long search.
        parsed.GetRequiredValue(_folder).Create();
        var conflict = FindConflict(parsed, _complete, _strategy, _iterations, _planted, _bound)
            ?? FindConflict(parsed, _bound, _strategy, _planted);
        if (conflict is not null) return RunCommand.Refuse(conflict);
        if (parsed.GetValue(_jobs) < 1) return RunCommand.Refuse("--jobs is at least 1");
        var report = new CoyoteReport(Console.Out, parsed.GetRequiredValue(_folder).ToString(), active);
        var passes = true;
        foreach (var suite in Suite.All.Where(suite => suite.Name == (parsed.GetValue(_suite) ?? suite.Name)))
        {
            List<Explored> results = [];
            passes &= Explore(parsed, suite, report, results);
            if (parsed.GetValue(_coverage) && results.Count > 0)
                report.OfCoverage(suite.Name, Explored.Sum(results).Report!);
        }

        report.TellFirst();
        return passes ? SimCommands.Ok : SimCommands.Failed;
    }

    private static string? FindConflict(ParseResult parsed, Option search, params Option[] others) =>
        IsGiven(parsed, search) && Array.Find(others, one => IsGiven(parsed, one)) is { } unused
            ? $"{unused.Name} has no effect with {search.Name}; leave it out"
            : null;

    private static bool IsGiven(ParseResult parsed, Option option) =>
        parsed.GetResult(option) is { Implicit: false };

    private int Follow(ParseResult parsed, FileInfo file)
    {
        if (TestMethods.Read(File.ReadAllText(file.FullName), out var fault) is not { } schedule)
            return RunCommand.Refuse($"{file}: {fault}");
        if (parsed.GetValue(Watch.Html)?.FullName == file.FullName)
            return RunCommand.Refuse($"{file}: is named twice; name another file to write");
        using var page = parsed.GetValue(Watch.Html)?.CreateText();

        // The story after a page is enough.
        var trace = page is null ? Console.Out : null;
        var story = new FailureStory { Reader = step => trace?.WriteLine($"== {step}") };
        var end = Instant.Zero;
        var watcher = Watch.CreateWatcher(parsed, trace, step => end = step.At);
        var failure = schedule.Replay(story, watcher);
        if (failure?.Checker == EngineRun.Unfinished)
            return RunCommand.Refuse(
                $"{file}: the nodes leave this schedule; use the version and mutant that saved it");
        WatchOptions.WarnOfMissedSteps(watcher, end);
        if (watcher.Record is { } record)
        {
            record.Marks.AddRange(
                story.Faults.Select(one => new Mark("fault", "fault", one.At, one.At, [], one.Text)));
            var title = $"Coyote: {schedule.Program.Name}{(active is null ? "" : $", mutant {active}")}";
            page!.Write(RunPage.Of([WatchedRun.ToJson(record, title, file.Name, failure, end)]));
        }

        if (failure is null) Console.WriteLine("the schedule keeps the rules");
        else schedule.Tell(Console.Out, failure, CoyoteReport.GetReplayCommand($"{file}", active));
        return failure is null ? SimCommands.Ok : SimCommands.Failed;
    }

    /// <summary>Returns whether the suite has passed.</summary>
    /// <param name="results">Gets all that has run.</param>
    private bool Explore(ParseResult parsed, Suite suite, CoyoteReport report, List<Explored> results)
    {
        var (count, seed) = (parsed.GetValue(_iterations), (uint)parsed.GetValue(_seed));
        var strategy = Strategy.All.Single(one => one.Name == parsed.GetValue(_strategy));
        if (IsGiven(parsed, _complete)) return Search(suite.Decisions, parsed.GetValue(_complete));
        if (IsGiven(parsed, _bound)) return Search(suite.Searches, parsed.GetValue(_bound));
        if (!parsed.GetValue(_planted))
            return report.OfSample(suite, Sum(SuiteRunner.Samples(suite.Clusters, count, seed, strategy)));
        var passes = true;
        foreach (var bug in suite.Bugs)
            passes &= report.OfHunt(suite.Name, bug, Sum(SuiteRunner.Hunt(bug, count, seed, strategy)));
        return passes;

        bool Search(IReadOnlyList<TestProgram> programs, int faults)
        {
            if (programs.Count == 0) Console.WriteLine($"{suite.Name}: has no such programs");
            var batches = programs.Select(program => Batch.Complete(program, faults, seed)).ToList();
            if (IsGiven(parsed, _iterations))
                batches.ForEach(batch => batch.Configuration.WithTestingIterations((uint)count));
            return Run(batches).Zip(programs)
                .All(one => report.OfCompleteSearch(suite.Name, one.Second, one.First));
        }

        Explored Sum(IEnumerable<Batch> batches) => Explored.Sum(Run(batches));

        List<Explored> Run(IEnumerable<Batch> batches)
        {
            var each = SuiteRunner.RunEach(batches, parsed.GetValue(_jobs), parsed.GetValue(_coverage));
            results.AddRange(each);
            return each;
        }
    }
}
