using System.CommandLine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

internal static class ShrinkCommand
{
    private const string Help = """
        It removes time, nodes, faults and jobs while the same rule stays broken. If the time runs out,
        go on with the plan that it has written. The exit code is 1, because the plan breaks a rule.

        Examples:
          hyperscale-sim shrink --seed 12 --mutant the-last-retry-is-withheld --test LastRetryTests.cs
          hyperscale-sim shrink --plan plan.json --within 300
        """;

    public static Command Create(string? active)
    {
        var choice = new PlanChoice("The seed that fails", "A plan that fails, instead of a seed");
        var output = new Option<FileInfo>("--out")
        {
            Description = "Write the small plan to this file",
            DefaultValueFactory = _ => new FileInfo("plan.json"),
        };
        var test = new Option<FileInfo?>("--test")
        {
            Description = "Write a test for tests/sim/Search/Runs to this file, such as OldLeaseTests.cs",
        };
        var within = SimCommands.NumberOption("--within", 60, "Stop after so many seconds", 1, 86_400);
        var mutant = SimCommands.MutantOption();
        var command = new DescribedCommand(
            "shrink", "Cut a failing seed down to a small plan, and write a test", Help);
        choice.AddTo(command);
        foreach (var option in new Option[] { output, test, within, mutant }) command.Add(option);
        command.SetAction(parsed =>
        {
            if (active is null && parsed.GetValue(mutant) is { } name)
                return SimCommands.OnMutant(parsed, name);
            return choice.Read(parsed) is { } plan
                ? Shrink(
                    plan, TimeSpan.FromSeconds(parsed.GetValue(within)), parsed.GetRequiredValue(output),
                    parsed.GetValue(test), active)
                : SimCommands.Usage;
        });
        return command;
    }

    private static int Shrink(
        IWorldPlan plan, TimeSpan within, FileInfo output, FileInfo? test, string? mutant)
    {
        var shrunk = ProgressLines.While(
            "shrinking", $"seed {plan.Seed} for at most {within.TotalSeconds} s", () => plan.Shrink(within));
        if (shrunk is null)
        {
            Console.WriteLine("every rule held, so there is nothing to shrink");
            return SimCommands.Ok;
        }

        File.WriteAllText(output.FullName, shrunk.Plan.Write());
        Console.WriteLine(shrunk.Failure.Message);
        foreach (var line in shrunk.Lines) Console.WriteLine(line);
        Console.WriteLine(
            $"hyperscale-sim replay --plan {PathArgument.Of(output.ToString())}"
            + (mutant is null ? "" : $" --mutant {mutant}"));
        if (test is not null)
        {
            var name = Path.GetFileNameWithoutExtension(test.Name);
            File.WriteAllText(test.FullName, shrunk.TestNamed(name));
        }

        return SimCommands.Failed;
    }
}
