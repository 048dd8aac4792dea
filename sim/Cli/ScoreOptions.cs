using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Mutation;
using Spectre.Console;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The options of <c>mutants --generate</c>, and the score that it prints.</summary>
internal sealed class ScoreOptions
{
    private static readonly string[] KindNames = [.. Enum.GetValues<TrialKind>().Select(NameOf)];

    private readonly Option<int> _seed =
        SimCommands.NumberOption("--seed", 1, "With --generate: seed of the sample", 0, int.MaxValue);

    private readonly Option<int> _seconds = SimCommands.NumberOption(
        "--seconds", 10, "With --generate: seconds for each mutant and kind of check", 1, 86_400);

    private readonly Option<string[]> _folders = new Option<string[]>("--in")
    {
        Description = "With --generate: folders of core, or Generator",
        HelpName = "FOLDER",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => SourceFolders.Rooms,
    }.AcceptOnlyFromAmong(SourceFolders.Names);

    private readonly Option<string[]> _kinds = new Option<string[]>("--by")
    {
        Description = "The checks of CI to try on generated mutants, or on those of --only",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => KindNames,
    }.AcceptOnlyFromAmong(KindNames);

    public Option<int> Count { get; } = SimCommands.NumberOption(
        "--generate", 0, "Make so many mutants, and show which checks catch them", 1, 100_000);

    /// <summary>The options that need <see cref="Count"/>.</summary>
    public Option[] Others => [_seed, _seconds, _folders, _kinds];

    public bool NamesKinds(ParseResult parsed) => parsed.GetResult(_kinds) is { Implicit: false };

    /// <param name="named">Mutants to score in place of a sample.</param>
    public IReadOnlyList<Mutant> Sample(ParseResult parsed, IReadOnlyList<Mutant> named) => named.Count > 0
        ? named
        : MutantSample.Draw(
            parsed.GetValue(Count), (ulong)parsed.GetValue(_seed), parsed.GetRequiredValue(_folders));

    /// <summary>Returns the exit code. Survivors are a result, and no failure.</summary>
    public int Run(ParseResult parsed, IReadOnlyList<Mutant> named, FileInfo? tests, int jobs)
    {
        TrialKind[] kinds =
            [.. Enum.GetValues<TrialKind>().IntersectBy(parsed.GetRequiredValue(_kinds), NameOf)];
        if (kinds.Contains(TrialKind.Tests) && tests is not { Exists: true })
            return RunCommand.Refuse("core's tests are missing; build tests/core, or use --tests or --by");
        var started = Stopwatch.GetTimestamp();
        var sample = Sample(parsed, named);
        Console.WriteLine($"{sample.Count} mutants; every check first runs once without them");
        var scoring = new MutantScoring(
            kinds, TimeSpan.FromSeconds(parsed.GetValue(_seconds)), tests?.FullName, jobs);
        var scores = scoring.Run(sample, score => Console.WriteLine(LinesOf(score)));
        var table = new Table().Border(TableBorder.Simple)
            .AddColumns(["folder", "mutants", .. kinds.Select(NameOf), "any"]);
        foreach (var folder in scores.GroupBy(score => SourceFolders.Of(score.Mutant.File)))
            table.AddRow(RowOf(folder.Key, [.. folder], kinds));
        AnsiConsole.Write(table.AddRow(RowOf("all", scores, kinds)));
        foreach (var kind in kinds) PrintTimes(scores, kind);
        if (kinds.Contains(TrialKind.Seeds)) PrintVisible(scores);
        foreach (var broken in scoring.Broken) Console.WriteLine($"fails without a mutant: {broken}");
        Console.WriteLine($"{Stopwatch.GetElapsedTime(started).TotalSeconds:F0} s on {jobs} threads");
        return scoring.Broken.Any() ? SimCommands.Failed : SimCommands.Ok;
    }

    private static void PrintTimes(IReadOnlyList<MutantScore> scores, TrialKind kind)
    {
        var caught = scores.Where(score => score.IsCaughtBy(kind))
            .Select(score => score.Catches[kind].Spent.TotalSeconds).Order().ToList();
        if (caught.Count == 0) return;
        Console.WriteLine($"{NameOf(kind)}: a catch takes {caught[caught.Count / 2]:F3} s in the median");
    }

    private static void PrintVisible(IReadOnlyList<MutantScore> scores)
    {
        var outcomes = scores.ToLookup(score => score.Catches[TrialKind.Seeds].Outcome);
        var caught = outcomes[Outcome.Caught].Count();
        var (answers, ends) = (outcomes[Outcome.OtherAnswers].Count(), outcomes[Outcome.OtherEnds].Count());
        if (caught + answers + ends == 0) return;
        Console.WriteLine(
            $"seeds notice {Share(caught, caught + answers + ends)} of the {caught + answers + ends} mutants "
            + $"that users can see; they miss {answers} other answers and {ends} other ends");
    }

    private static string[] RowOf(string folder, IReadOnlyList<MutantScore> scores, TrialKind[] kinds) =>
    [
        folder,
        $"{scores.Count}",
        .. kinds.Select(kind => Share(
            scores.Count(score => score.IsCaughtBy(kind)),
            scores.Count(one => one.Catches.ContainsKey(kind)))),
        Share(scores.Count(score => score.IsCaught), scores.Count),
    ];

    private static string Share(int caught, int tried) => tried == 0 ? "" : $"{100.0 * caught / tried:F0}%";

    private static string NameOf(TrialKind kind) => kind.ToString().ToLowerInvariant();

    private static string LinesOf(MutantScore score) =>
        $"{score.Mutant.Name} {(score.IsCaught ? "caught" : "SURVIVED")}: {score.Mutant.About}"
        + string.Concat(score.Catches.Select(one => $"\n    {NameOf(one.Key)}: " + one.Value.Outcome switch
        {
            Outcome.Caught => one.Value.By,
            Outcome.NotReached => "not reached",
            Outcome.SameRuns => one.Key == TrialKind.Seeds ? "missed; the runs are the same" : "missed",
            Outcome.OtherRuns => "missed; the runs differ",
            Outcome.OtherEnds => $"missed; a job ends differently in {one.Value.By}",
            Outcome.OtherAnswers => $"missed; a user gets another answer in {one.Value.By}",
        }));
}
