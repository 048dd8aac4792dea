using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Microsoft.Coyote;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints what Coyote has found, and saves a schedule that breaks a rule. Each method returns
/// whether its search has passed.</summary>
/// <param name="mutant">The one that is active in core; null for the real core.</param>
internal sealed class CoyoteReport(TextWriter output, string folder, string? mutant)
{
    private (SavedSchedule Schedule, RunFailure Failure, string Command)? _first;

    /// <summary>Ends the output with the story of the first schedule that broke a rule, if one did.</summary>
    public void TellFirst()
    {
        if (_first is var (schedule, failure, command)) schedule.Tell(output, failure, command);
    }

    public static string GetReplayCommand(string path, string? mutant) =>
        $"hyperscale-sim explore --coyote --replay {PathArgument.Of(path)}"
        + (mutant is null ? "" : $" --mutant {mutant}");

    /// <param name="name">Of the suite, or of the test. The saved schedule has it too.</param>
    public bool OfSample(string name, Explored result)
    {
        if (IsBroken(name, result)) return false;
        output.WriteLine(
            $"{name}: {result.Schedules} schedules keep the rules; they are a sample, with {result.Orders} "
            + "different orders");
        return true;
    }

    public bool OfSample(Suite suite, Explored result)
    {
        if (!OfSample(suite.Name, result)) return false;
        foreach (var goal in suite.Goals)
        {
            var count = result.Reached($"{goal}");
            output.WriteLine($"    {goal}: {(count > 0 ? $"{count}" : "never; raise --iterations")}");
        }

        return true;
    }

    public bool OfCompleteSearch(string name, TestProgram program, Explored result)
    {
        if (IsBroken(name, result)) return false;
        var (count, end) = result.IsCutOff
            ? ("the first", "the search did not end, so raise --iterations")
            : ("all", "the search has ended");
        output.WriteLine(
            $"{name}: {count} {result.Schedules} schedules of '{program.Name}' keep the rules; they pass "
            + $"{result.States} states in {result.Took.TotalSeconds:F0} s; {end}");
        output.WriteLine($"    at most: {result.Bounds}");
        return true;
    }

    public bool OfHunt(string name, PlantedBug bug, Explored result)
    {
        var isFound = result.Failure?.Checker == bug.Breaks;
        var end = result.Failure is null ? $"not found in {result.Schedules} schedules; raise --iterations"
            : $"{(isFound ? "found" : "another rule is broken")} in schedule {result.Schedules}: "
                + result.Failure.Message;
        output.WriteLine($"{name}: {bug.Name}: {end}");
        if (result.Broken is { } schedule) Save(schedule, bug.Name);
        return isFound;
    }

    /// <summary>Lets Coyote write which states and events of actors and monitors were reached.</summary>
    public void OfCoverage(string name, TestReport report)
    {
        var configuration = Configuration.Create().WithActivityCoverageReported().WithTelemetryEnabled(false);
        using var engine = TestingEngine.Create(configuration, () => { });
        engine.TestReport = report;
        engine.TryEmitCoverageReports(folder, name, out var files);
        output.WriteLine($"    coverage: {string.Join(", ", files)}");
    }

    private bool IsBroken(string name, Explored result)
    {
        if (result.Failure is null) return false;
        var of = result.Broken is { Program.Name: var program } ? $" of '{program}'" : "";
        output.WriteLine($"{name}: broken in schedule {result.Schedules}{of}: {result.Failure.Message}");
        if (result.Broken is not { } schedule) return true;
        var command = Save(schedule, name);
        _first ??= (schedule, result.Failure, command);
        return true;
    }

    /// <summary>Returns the command that replays it.</summary>
    private string Save(SavedSchedule schedule, string name)
    {
        var path = Path.Combine(folder, $"{name}.schedule");
        File.WriteAllText(path, schedule.Write());
        if (TestMethods.Write(schedule) is { } trace)
            File.WriteAllText(Path.ChangeExtension(path, "trace"), trace);
        var command = GetReplayCommand(path, mutant);
        output.WriteLine($"    {command}");
        return command;
    }
}
