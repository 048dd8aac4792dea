using System.CommandLine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

internal static class ShrinkCommand
{
    public static Command Create(string? active)
    {
        var choice = new PlanChoice("The seed that fails.", "A plan that fails, instead of a seed.");
        var output = new Option<FileInfo>("--out")
        {
            Description = "Where to write the small plan.",
            DefaultValueFactory = _ => new FileInfo("plan.json"),
        };
        var test = new Option<FileInfo?>("--test")
        {
            Description = "Where to write a test for tests/sim/Search/Runs, for example OldLeaseTests.cs.",
        };
        var within = SimCommands.NumberOption("--within", 60, "How many seconds it may take.", 1, 86_400);
        var mutant = SimCommands.MutantOption();
        var command = new Command("shrink", "Makes the world of a failing seed as small as it can be.");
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
        if (plan.Shrink(within) is not { } shrunk)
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
