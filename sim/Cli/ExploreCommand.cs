using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Sim.Search.Exhaustive;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Explores all states of one group's replicas within limits, or schedules of whole
/// clusters with Coyote.</summary>
internal static class ExploreCommand
{
    private const string Help = """
        With --coyote, Coyote orders messages, syncs, timers and faults. One run is a schedule.
          --complete N  every order of one decision, on a model of replication
          --bound N     real nodes: every order with at most N faults or reorderings
          neither       random schedules of random small clusters
        A schedule that breaks a rule is saved, for --replay.

        Without --coyote, it visits every state of one group of replicas, with any loss, order and
        repetition of messages. The options from --replicas to --states-max limit that search.

        Examples:
          hyperscale-sim explore --coyote --complete 1
          hyperscale-sim explore --coyote --bound 1 --suite view-changes
          hyperscale-sim explore --coyote --strategy pct --iterations 2000 --seed 1000
          hyperscale-sim explore --coyote --planted
          hyperscale-sim explore --coyote --replay a-pending-key-is-free.trace --html run.html
          hyperscale-sim explore --replicas 3 --entries 1
        """;

    public static Command Create(string? active)
    {
        var replicas = SimCommands.NumberOption("--replicas", 3, "Replicas of the group", 1, 5);
        var views = SimCommands.NumberOption("--views", 1, "Views with a primary", 1, 100);
        var entries = SimCommands.NumberOption("--entries", 1, "Entries that clients propose", 0, 100);
        var crashes = SimCommands.NumberOption("--crashes", 0, "Crashes with a restart", 0, 100);
        var ticks = SimCommands.NumberOption("--ticks", 0, "How often a replica's deadlines pass", 0, 100);
        var states = SimCommands.NumberOption("--states-max", 5_000_000, "Most states", 1, 200_000_000);
        var mutant = SimCommands.MutantOption();
        var coyote = new Option<bool>("--coyote")
        {
            Description = "Run Coyote's suites",
        };
        var suites = new CoyoteOptions(active);
        Option[] ofReplicas = [replicas, views, entries, crashes, ticks, states];
        Option[] ofCoyote = [.. suites.OfSearch, suites.Replay, .. suites.Watch.All];
        var command = new DescribedCommand(
            "explore", "Search orders of events with Coyote, or all states of VSR replicas", Help);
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
