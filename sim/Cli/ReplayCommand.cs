using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cli.Pages;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <param name="active">The mutant that is active in core; null for the real core.</param>
internal sealed class ReplayCommand(string? active)
{
    private const string Help = """
        A seed gives the same run only at the same commit. A step is one input of one node. A trace shows
        its input (<-), the decisions inside the node (..), and its effects (->).

        A real node writes a journal with --journal. It contains the node's jobs and their secrets, and
        so does a page or trace of it. The exit code is 1 if the node throws or differs from its journal,
        and 2 if the file is damaged. Use the simulator of the release that the output names.

        Examples:
          hyperscale-sim replay --seed 1 --profile swarm --html run.html
          hyperscale-sim replay --plan plan.json --trace trace.txt
          hyperscale-sim replay --seed 1 --mutant quorum-minus-one --against-real --html run.html
          hyperscale-sim replay --seed 12 --break-at 2099
          hyperscale-sim replay --journal gate-1.journal
        """;

    private readonly PlanChoice _choice = new("The seed to run", "A plan to run instead of a seed");
    private readonly Option<FileInfo?> _journal = FileOption("--journal", "A real node's journal to run");
    private readonly Option<FileInfo?> _trace = FileOption("--trace", "Write every step to this file");
    private readonly WatchOptions _watch = new();
    private readonly Option<string?> _mutant = SimCommands.MutantOption();

    private readonly Option<FileInfo?> _againstPlan =
        FileOption("--against-plan", "Also run this plan, and name the first difference");

    private readonly Option<bool> _againstReal = new("--against-real")
    {
        Description = "Also run without the mutant, and name the first difference",
    };

    public static Command Create(string? active) => new ReplayCommand(active).Build();

    private DescribedCommand Build()
    {
        var command = new DescribedCommand(
            "replay", "Repeat one seed, plan or journal, and show what happened", Help);
        _choice.AddTo(command, _journal);
        Option[] options = [_trace, .. _watch.All, _mutant, _againstReal, _againstPlan];
        foreach (var option in options) command.Add(option);
        command.Validators.Add(Validate);
        command.SetAction(Run);
        return command;
    }

    private void Validate(CommandResult result)
    {
        if (Has(_againstReal) && !Has(_mutant)) result.AddError("--against-real needs --mutant");
        _watch.Validate(result);
        if (Has(_journal) && (Has(_againstReal) || Has(_againstPlan)))
            result.AddError(
                "a journal is compared with its own record; remove --against-real, --against-plan");
        var options = result.Command.Options.OfType<Option<FileInfo?>>().ToList();
        // The parser itself tells of a missing name.
        if (options.Exists(option => Has(option) && result.GetResult(option)!.Tokens.Count != 1)) return;
        var files = options.ConvertAll(result.GetValue);
        // Windows and macOS usually ignore case, so the file to write could be the file to read.
        var names = OperatingSystem.IsLinux() ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;
        foreach (var written in new[] { _trace, _watch.Html }.Select(result.GetValue).OfType<FileInfo>())
            if (files.Count(file => names.Equals(file?.FullName, written.FullName)) > 1)
                result.AddError($"{written}: is named twice; name another file to write");

        bool Has(Option option) => result.GetResult(option) is { Implicit: false };
    }

    private int Run(ParseResult parsed)
    {
        if (active is null && parsed.GetValue(_mutant) is { } name) return SimCommands.OnMutant(parsed, name);
        if (parsed.GetValue(_journal) is { } journal) return RunJournal(parsed, journal);
        if (_choice.Read(parsed) is not { } plan) return SimCommands.Usage;
        var otherFile = parsed.GetValue(_againstPlan);
        if ((otherFile is null ? plan : PlanCommand.Read(otherFile)) is not { } other)
            return SimCommands.Usage;
        var isCompared = otherFile is not null || parsed.GetValue(_againstReal);
        if (isCompared && (plan, other) is not (ClusterPlan, ClusterPlan))
            return RunCommand.RefuseWithoutCluster(otherFile is null ? _againstReal : _againstPlan);
        if (parsed.GetValue(_watch.Html) is not null && !plan.HasPage)
            return RunCommand.Refuse($"the profile {plan.Profile} has no page; use --trace");
        return Replay(parsed, plan, isCompared ? other : null);
    }

    private int Replay(ParseResult parsed, IWorldPlan plan, IWorldPlan? other)
    {
        using var page = parsed.GetValue(_watch.Html)?.CreateText();
        using var trace = parsed.GetValue(_trace)?.CreateText();
        if (active is not null) Console.Error.WriteLine($"replaying {Name(_choice.NameOf(parsed))}");
        var run = new WatchedRun();
        var watcher = _watch.CreateWatcher(parsed, trace, other is null ? null : run.Print);
        var result = plan.Watch(watcher);
        ReportText.Print(plan, result, _choice.GetCommand(parsed, active));
        WatchOptions.WarnOfMissedSteps(watcher, Instant.Zero + result.Simulated);
        var json = WatchedRun.ToJson(plan, watcher, result, Name(_choice.NameOf(parsed)));
        if (other is null) page?.Write(RunPage.Of([json]));
        else Compare(parsed, other, watcher.Record, (json, run), page);
        return result.Failure is null ? SimCommands.Ok : SimCommands.Failed;
    }

    private void Compare(
        ParseResult parsed, IWorldPlan plan, RunRecord? record, (string Json, WatchedRun Run) first,
        TextWriter? page)
    {
        var title = parsed.GetValue(_againstPlan)?.ToString() ?? _choice.NameOf(parsed);
        var (from, steps) = (record?.From.Nanoseconds ?? 0, record?.StepsMax ?? 0);
        var (json, prints) = parsed.GetValue(_againstReal)
            ? WatchedRun.RunOnRealCore(plan.Write(), $"{title}, real core", from, steps)
            : WatchedRun.RunOther(plan.Write(), Name(title), from, steps);
        var difference = RunDifference.Of(first.Run.Prints, prints);
        Console.WriteLine(difference.Text);
        page?.Write(RunPage.Of([first.Json, json], difference));
    }

    private string Name(string run) => active is null ? run : $"{run}, mutant {active}";

    private int RunJournal(ParseResult parsed, FileInfo journal)
    {
        using var trace = CreatePrivate(parsed.GetValue(_trace));
        using var page = CreatePrivate(parsed.GetValue(_watch.Html));
        return JournalReport.Replay(journal, _watch.CreateWatcher(parsed, trace), page);
    }

    /// <summary>What is made from a journal contains its secrets.</summary>
    private static StreamWriter? CreatePrivate(FileInfo? file)
    {
        if (file is null) return null;
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new StreamWriter(file.FullName, options);
    }

    private static Option<FileInfo?> FileOption(string name, string description) =>
        new(name) { Description = description };
}
