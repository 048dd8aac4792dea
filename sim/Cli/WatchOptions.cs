using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The options for the page and the debugger of one run: a seed, a journal or a schedule.</summary>
internal sealed class WatchOptions
{
    private readonly Option<int> _from =
        SimCommands.NumberOption("--html-from", 0, "The second at which the page begins", 0, int.MaxValue);

    private readonly Option<int> _steps = SimCommands.NumberOption(
        "--html-steps", FailureStory.PageSteps, "The most steps on the page", 1, 1_000_000);

    private readonly Option<int> _breakAt = SimCommands.NumberOption(
        "--break-at", 0, "Wait for a debugger, and stop before this step", 0, int.MaxValue);

    public Option<FileInfo?> Html { get; } =
        new("--html") { Description = "Write the run as an interactive page to this file" };

    public Option[] All => [Html, _from, _steps, _breakAt];

    public void Validate(CommandResult result)
    {
        if (result.GetResult(Html) is null) SimCommands.Forbid(result, [_from, _steps], "needs --html");
    }

    public RunRecord CreateRecord(ParseResult parsed) =>
        new(Instant.Zero + Duration.FromSeconds(parsed.GetValue(_from)), parsed.GetValue(_steps));

    /// <param name="seen">Gets each step.</param>
    public StepWatcher CreateWatcher(ParseResult parsed, TextWriter? trace, Action<SeenStep>? seen = null) =>
        new()
        {
            Trace = trace,
            Record = parsed.GetValue(Html) is null ? null : CreateRecord(parsed),
            BreakAt = parsed.GetValue(_breakAt) is > 0 and var step ? step : null,
            Seen = seen,
        };

    /// <summary>Tells of options that have chosen steps which the run does not have.</summary>
    public static void WarnOfMissedSteps(StepWatcher watcher, Instant end)
    {
        if (watcher.BreakAt > watcher.Count)
            Console.Error.WriteLine($"the run has only {watcher.Count} steps, so --break-at did not stop it");
        if (watcher.Record is not { } record || record.From <= end) return;
        Console.Error.WriteLine(
            $"the page has no steps, because the run ends at {end}; "
            + $"use --html-from 0 to {(end - Instant.Zero).Milliseconds / 1000}");
    }
}
