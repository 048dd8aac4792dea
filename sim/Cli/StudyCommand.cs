using System.CommandLine;
using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Sim.Cli;

internal static class StudyCommand
{
    public static Command Create() => new("study", "Measures decisions on simulated clusters.") { Day() };

    private static Command Day()
    {
        var seed = SimCommands.Option("--seed", 1UL, "The first day.");
        var seeds = SimCommands.NumberOption("--seeds", 2, "How many days.", 1, 10_000);
        var only = new Option<DayVariant[]>("--only")
        {
            Description = "Runs only these variants beside the ordinary day.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => Enum.GetValues<DayVariant>(),
        };
        var command = new Command("day", "Runs busy days with and without each decision.")
        {
            seed, seeds, only,
        };
        command.SetAction(parsed =>
        {
            var study = new DayStudy(
                parsed.GetValue(seed), parsed.GetValue(seeds), parsed.GetRequiredValue(only),
                onRun: (ended, all) => Console.Error.WriteLine($"{ended} of {all} runs have ended"));
            Console.Write(study.ToTable());
            foreach (var (day, blame) in study.FalseBlames)
                Console.WriteLine($"false blame on day {day}, at {blame.At}: {blame.Text} (AD-{blame.Ad})");
            return SimCommands.Ok;
        });
        return command;
    }
}
