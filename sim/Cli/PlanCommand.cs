using System.CommandLine;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

internal static class PlanCommand
{
    private const string Help = """
        You can edit the plan, and run it with 'replay --plan'.

        Examples:
          hyperscale-sim plan --seed 1 --profile harsh --out plan.json
        """;

    public static Command Create()
    {
        var seed = new Option<ulong>("--seed") { Description = "The seed", Required = true };
        var profile = SimCommands.ProfileOption();
        var output = new Option<FileInfo?>("--out")
        {
            Description = "Write the plan to this file [default: standard output]",
        };
        var command = new DescribedCommand(
            "plan", "Write the nodes, jobs and faults of a seed as JSON", Help) { seed, profile, output };
        command.SetAction(parsed =>
        {
            var worlds = AllProfiles.Named(parsed.GetRequiredValue(profile))!;
            var text = worlds.Draw(parsed.GetValue(seed)).Write();
            if (parsed.GetValue(output) is { } file) File.WriteAllText(file.FullName, text);
            else Console.Write(text);
            return SimCommands.Ok;
        });
        return command;
    }

    /// <summary>Reads a plan; null, with a message for the user, if it is invalid.</summary>
    internal static IWorldPlan? Read(FileInfo file)
    {
        try
        {
            var text = File.ReadAllText(file.FullName);
            if (AllProfiles.ReadPlan(text, out var fault) is { } plan) return plan;
            Console.Error.WriteLine($"{file}: {fault}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{file} cannot be read: {e.Message}");
        }

        return null;
    }
}
