using System.CommandLine;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The options of a command that runs one world: that of a seed, or that of a plan.</summary>
internal sealed class PlanChoice(string aboutSeed, string aboutPlan)
{
    private readonly Option<ulong?> _seed = new("--seed") { Description = aboutSeed };
    private readonly Option<string> _profile = SimCommands.ProfileOption();
    private readonly Option<FileInfo?> _plan = new("--plan") { Description = aboutPlan };

    /// <param name="instead">An option that replaces both.</param>
    public void AddTo(Command command, Option? instead = null)
    {
        command.Add(_seed);
        command.Add(_profile);
        command.Add(_plan);
        if (instead is not null) command.Add(instead);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_seed) is null && result.GetResult(_profile) is { Implicit: false })
                result.AddError("--profile needs --seed");
            Option?[] choices = [_seed, _plan, instead];
            if (choices.Count(one => one is not null && result.GetResult(one) is not null) == 1) return;
            result.AddError(
                "one of --seed and --plan is needed" + (instead is null ? "" : $", or only {instead.Name}"));
        });
    }

    public string NameOf(ParseResult parsed) =>
        parsed.GetValue(_plan)?.ToString() ?? $"{parsed.GetValue(_profile)} seed {parsed.GetValue(_seed)}";

    /// <summary>The command that replays the chosen world.</summary>
    public string GetCommand(ParseResult parsed, string? mutant) => parsed.GetValue(_plan) is { } file
        ? $"hyperscale-sim replay --plan {PathArgument.Of($"{file}")}"
            + (mutant is null ? "" : $" --mutant {mutant}")
        : FailureLine.Of(parsed.GetValue(_seed)!.Value, parsed.GetRequiredValue(_profile), mutant);

    /// <summary>Null, with a message for the user, if the plan is invalid.</summary>
    public IWorldPlan? Read(ParseResult parsed) => parsed.GetValue(_plan) is { } file
        ? PlanCommand.Read(file)
        : AllProfiles.Named(parsed.GetRequiredValue(_profile))!.Draw(parsed.GetValue(_seed)!.Value);
}
