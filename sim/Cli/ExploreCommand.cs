using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Sim.Search.Exhaustive;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Explores all states of one group's replicas within limits, or schedules of whole
/// clusters with Coyote.</summary>
internal static class ExploreCommand
{
    public static Command Create(string? active)
    {
        var replicas = SimCommands.NumberOption("--replicas", 3, "Replicas of the group.", 1, 5);
        var views = SimCommands.NumberOption("--views", 1, "Views that somebody leads.", 1, 100);
        var entries = SimCommands.NumberOption("--entries", 1, "Entries that clients propose.", 0, 100);
        var crashes = SimCommands.NumberOption("--crashes", 0, "Crashes with a restart.", 0, 100);
        var ticks = SimCommands.NumberOption("--ticks", 0, "How often a replica's deadlines pass.", 0, 100);
        var states = SimCommands.NumberOption("--states-max", 5_000_000, "Where to stop.", 1, 200_000_000);
        var mutant = SimCommands.MutantOption();
        var coyote = new Option<bool>("--coyote")
        {
            Description = "Lets Coyote order the events of small clusters and of single decisions instead.",
        };
        var suites = new CoyoteOptions(active);
        Option[] ofReplicas = [replicas, views, entries, crashes, ticks, states];
        Option[] ofCoyote = [.. suites.OfSearch, suites.Replay, .. suites.Watch.All];
        var command = new Command(
            "explore", "Looks at every state that the replicas of a group can reach within bounds.");
        foreach (var option in ofReplicas.Concat([mutant, coyote, .. ofCoyote])) command.Add(option);
        command.Validators.Add(result =>
        {
            if (!result.GetValue(coyote)) SimCommands.Forbid(result, ofCoyote, "needs --coyote");
            else SimCommands.Forbid(result, ofReplicas, "has no effect with --coyote; leave it out");
            if (result.GetResult(suites.Replay) is not null)
                SimCommands.Forbid(result, suites.OfSearch, "has no effect with --replay; leave it out");
            else if (result.GetValue(coyote)) SimCommands.Forbid(result, suites.Watch.All, "needs --replay");
            suites.Watch.Validate(result);
        });
        command.SetAction(parsed =>
        {
            if (active is null && parsed.GetValue(mutant) is { } name)
                return SimCommands.OnMutant(parsed, name);
            if (parsed.GetValue(coyote)) return suites.Run(parsed);
            var bounds = new ExplorationBounds(
                parsed.GetValue(replicas), parsed.GetValue(views), parsed.GetValue(entries),
                parsed.GetValue(crashes), parsed.GetValue(ticks));
            return Search(new GroupModel(bounds), parsed.GetValue(states));
        });
        return command;
    }

    private static int Search(GroupModel model, int statesMax)
    {
        var watch = Stopwatch.StartNew();
        var result = new StateSearch<GroupState>(model).Run(statesMax);
        var seconds = watch.Elapsed.TotalSeconds;
        foreach (var step in result.Way) Console.WriteLine($"    {step}");
        var end = result.Violation is not null ? $"broken: {result.Violation}"
            : result.IsComplete ? "exhausted: every state within the bounds"
            : "bounded: there are more states";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{result.States} states, {model.Committing} of them with a client's entry committed; "
            + $"{result.LocalStates} states of single replicas; {result.Transitions} transitions; "
            + $"depth {result.Depth}; {seconds:F1} s, {result.States / seconds:F0} states/s"));
        Console.WriteLine(end);
        return result.Violation is null ? SimCommands.Ok : SimCommands.Failed;
    }
}
