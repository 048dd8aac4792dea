using System.CommandLine;
using Hyperscale.Det.Sim.Search.Exhaustive;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Explores all states of whole gates that get the same submission several times.</summary>
internal static class ExhaustCommand
{
    public static Command Create(string? active)
    {
        var gates = SimCommands.NumberOption("--gates", 3, "Gates of the cluster.", 1, GateBounds.GatesMax);
        var submissions = SimCommands.NumberOption("--submissions", 2, "Submissions of one key.", 1, 5);
        var crashes = SimCommands.NumberOption("--crashes", 1, "Crashes with a restart.", 0, 5);
        var losses = SimCommands.NumberOption("--losses", 1, "Lost messages.", 0, 5);
        var ticks = SimCommands.NumberOption("--ticks", 0, "How often a gate's clock jumps ahead.", 0, 5);
        var slow = new Option<bool>("--slow-disks")
        {
            Description = "Syncs can also be late after the last crash. This makes many more states.",
        };
        var states = SimCommands.NumberOption("--states-max", 50_000_000, "Where to stop.", 1, 500_000_000);
        var mutant = SimCommands.MutantOption();
        var command = new Command(
            "exhaust", "Looks at every state that gates can reach when one key is submitted several times.")
        {
            gates, submissions, crashes, losses, ticks, slow, states, mutant,
        };
        command.SetAction(parsed =>
        {
            if (active is null && parsed.GetValue(mutant) is { } name)
                return SimCommands.OnMutant(parsed, name);
            var model = new GateModel(new GateBounds(
                parsed.GetValue(gates), parsed.GetValue(submissions), parsed.GetValue(crashes),
                parsed.GetValue(losses), parsed.GetValue(ticks), parsed.GetValue(slow)));
            return SearchReport.Run(
                model, parsed.GetValue(states), "gates",
                () => $"{model.Accepting} of them with every submission accepted "
                    + $"({model.AcceptingInLaterView} in a later view)");
        });
        return command;
    }
}
