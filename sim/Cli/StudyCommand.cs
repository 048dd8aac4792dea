using System.CommandLine;
using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Sim.Cli;

internal static class StudyCommand
{
    private const string Help = """
        A day is eight hours of a shared cluster. It runs again without each decision, and as a placebo
        that changes only the network's jitter. The placebo shows how much the totals differ by chance.

        Examples:
          hyperscale-sim study day
          hyperscale-sim study day --seeds 3 --only WithoutSlo
        """;

    public static Command Create() =>
        new DescribedCommand("study", "Measure what each of the six decisions gains", Help) { Day() };

    private static DescribedCommand Day()
    {
        var seed = SimCommands.Option("--seed", 1UL, "Seed of the first day");
        var seeds = SimCommands.NumberOption("--seeds", 2, "Number of days", 1, 10_000);
        var only = new Option<DayVariant[]>("--only")
        {
            Description = "Run only these variants beside the ordinary day [default: all]",
            HelpName = "VARIANT",
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new DescribedCommand("day", "Run busy days with and without each decision", Help)
        {
            seed, seeds, only,
        };
        command.SetAction(parsed =>
        {
            var variants = parsed.GetValue(only) is [_, ..] named ? named : Enum.GetValues<DayVariant>();
            var study = new DayStudy(
                parsed.GetValue(seed), parsed.GetValue(seeds), variants,
                onRun: (ended, all) => Console.Error.WriteLine($"{ended} of {all} runs have ended"));
            Console.Write(study.ToTable());
            foreach (var (day, blame) in study.FalseBlames)
                Console.WriteLine($"false blame on day {day}, at {blame.At}: {blame.Text} (AD-{blame.Ad})");
            return SimCommands.Ok;
        });
        return command;
    }
}
