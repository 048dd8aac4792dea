using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cli.Pages;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <param name="active">The mutant that is active in core; null for the real core.</param>
internal sealed class ReplayCommand(string? active)
{
    private readonly PlanChoice _choice = new("The seed to run.", "A plan to run instead of a seed.");
    private readonly Option<FileInfo?> _journal = FileOption("--journal", "A real node's journal to run.");
    private readonly Option<FileInfo?> _trace = FileOption("--trace", "Where to write what happened.");
    private readonly Option<FileInfo?> _html = FileOption("--html", "Where to write a page of the run.");
    private readonly Option<string?> _mutant = SimCommands.MutantOption();

    private readonly Option<FileInfo?> _againstPlan =
        FileOption("--against-plan", "Also runs this plan, and names the first difference.");

    private readonly Option<bool> _againstReal = new("--against-real")
    {
        Description = "Also runs without the mutant, and names the first difference.",
    };

    private readonly Option<int> _from =
        SimCommands.NumberOption("--html-from", 0, "The second at which the page begins.", 0, int.MaxValue);

    private readonly Option<int> _steps =
        SimCommands.NumberOption("--html-steps", 200_000, "The most steps on the page.", 1, 1_000_000);

    public static Command Create(string? active) => new ReplayCommand(active).Build();

    public static void WarnOfEmptyPage(Instant from, Instant end)
    {
        if (from <= end) return;
        Console.Error.WriteLine(
            $"the page has no steps, because the run ends at {end}; "
            + $"use --html-from 0 to {(end - Instant.Zero).Milliseconds / 1000}");
    }

    private int Replay(ParseResult parsed, IWorldPlan plan)
    {
        using var writer = parsed.GetValue(_trace)?.CreateText();
        return Report(parsed, plan, plan.Run(writer));
    }

    private Command Build()
    {
        var command = new Command("replay", "Runs one seed, plan or journal, and shows what happened.");
        _choice.AddTo(command, _journal);
        Option[] options = [_trace, _html, _from, _steps, _mutant, _againstReal, _againstPlan];
        foreach (var option in options) command.Add(option);
        command.Validators.Add(Validate);
        command.SetAction(Run);
        return command;
    }

    private void Validate(CommandResult result)
    {
        if (Has(_againstReal) && !Has(_mutant)) result.AddError("--against-real needs --mutant");
        if ((Has(_from) || Has(_steps)) && !Has(_html))
            result.AddError("--html-from and --html-steps need --html");
        if (Has(_journal) && (Has(_againstReal) || Has(_againstPlan)))
            result.AddError(
                "a journal is compared with its own record; remove --against-real, --against-plan");
        var options = result.Command.Options.OfType<Option<FileInfo?>>().ToList();
        // The parser itself tells of a missing name.
        if (options.Exists(option => Has(option) && result.GetResult(option)!.Tokens.Count != 1)) return;
        var files = options.ConvertAll(result.GetValue);
        // Windows and macOS usually ignore case, so the file to write could be the file to read.
        var names = OperatingSystem.IsLinux() ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;
        foreach (var written in new[] { _trace, _html }.Select(result.GetValue).OfType<FileInfo>())
            if (files.Count(file => names.Equals(file?.FullName, written.FullName)) > 1)
                result.AddError($"{written}: is named twice; name another file to write");

        bool Has(Option option) => result.GetResult(option) is { Implicit: false };
    }

    private int Run(ParseResult parsed)
    {
        if (active is null && parsed.GetValue(_mutant) is { } name) return SimCommands.OnMutant(parsed, name);
        var from = Instant.Zero + Duration.FromSeconds(parsed.GetValue(_from));
        if (parsed.GetValue(_journal) is { } journal) return RunJournal(parsed, journal, from);
        if (_choice.Read(parsed) is not { } plan) return SimCommands.Usage;
        Option[] watching = [_html, _againstPlan, _againstReal];
        if (Array.Find(watching, one => parsed.GetResult(one) is { Implicit: false }) is not { } option)
            return Replay(parsed, plan);
        var otherFile = parsed.GetValue(_againstPlan);
        if ((otherFile is null ? plan : PlanCommand.Read(otherFile)) is not { } other)
            return SimCommands.Usage;
        return (plan, other) is (ClusterPlan cluster, ClusterPlan otherCluster)
            ? Watch(parsed, cluster, otherCluster.Plan, from)
            : RunCommand.RefuseWithoutCluster(option);
    }

    private int Watch(ParseResult parsed, ClusterPlan cluster, Plan otherPlan, Instant from)
    {
        var otherFile = parsed.GetValue(_againstPlan);
        var isCompared = otherFile is not null || parsed.GetValue(_againstReal);
        using var page = parsed.GetValue(_html)?.CreateText();
        using var trace = parsed.GetValue(_trace)?.CreateText();
        var watched = new WatchedRun(from, page is null ? 0 : parsed.GetValue(_steps), isCompared);
        var (title, core) = (_choice.NameOf(parsed), active is null ? "" : $", mutant {active}");
        var run = watched.Run(
            cluster.Plan, title + core, trace is null ? null : new TraceFile(trace), out var result);
        var code = Report(parsed, cluster, result);
        WarnOfEmptyPage(from, Instant.Zero + result.Simulated);
        if (!isCompared)
        {
            page?.Write(RunPage.Of([run.Json]));
            return code;
        }

        title = otherFile?.ToString() ?? title;
        var other = parsed.GetValue(_againstReal)
            ? watched.RunOnRealCore(otherPlan, $"{title}, real core")
            : watched.Run(otherPlan, title + core, null, out _);
        var difference = RunDifference.Of(run.Prints, other.Prints);
        Console.WriteLine(difference.Text);
        page?.Write(RunPage.Of([run.Json, other.Json], difference));
        return code;
    }

    private int RunJournal(ParseResult parsed, FileInfo journal, Instant from)
    {
        using var trace = CreatePrivate(parsed.GetValue(_trace));
        using var page = CreatePrivate(parsed.GetValue(_html));
        return JournalReport.Replay(
            journal, trace is null ? null : new TraceFile(trace), page,
            new RunRecord(from, parsed.GetValue(_steps)));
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

    private int Report(ParseResult parsed, IWorldPlan plan, WorldResult result)
    {
        ReportText.Print(plan, result, _choice.GetCommand(parsed, active));
        return result.Failure is null ? SimCommands.Ok : SimCommands.Failed;
    }

    private static Option<FileInfo?> FileOption(string name, string description) =>
        new(name) { Description = description };
}
