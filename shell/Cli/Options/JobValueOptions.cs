using System.CommandLine;
using Hyperscale.Det.Shell.Cli.JobFiles;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The options that change what a job file says.</summary>
/// <param name="changesLoad">Whether the command also takes <c>--scale</c> and <c>--workflow</c>.</param>
internal sealed class JobValueOptions(bool changesLoad)
{
    private readonly Option<(string Name, string Value)[]> _variables = new("--var")
    {
        HelpName = "NAME=VALUE",
        Description = "Set a variable of the job file. Repeat the option for more variables",
        CustomParser = result =>
        {
            var pairs = result.Tokens.Select(token => token.Value.Split('=', 2)).ToList();
            var wrong = pairs.FindIndex(pair => pair is not [not "", _]);
            if (wrong < 0) return [.. pairs.Select(pair => (pair[0], pair[1]))];
            // The text is not shown, because it can be a secret.
            var which = pairs.Count == 1 ? "--var" : $"--var number {wrong + 1}";
            result.AddError($"{which}: has no name before an '='; use NAME=VALUE, such as --var tenant=acme");
            return [];
        },
    };

    private readonly Option<string[]> _environments = new("--env")
    {
        HelpName = "FILE",
        Description = "Take variables, secrets and the target from this .env or YAML file. Of several files, "
            + "the last one wins",
    };

    private readonly Option<string?> _scale = new("--scale")
    {
        HelpName = "PERCENT",
        Description = "Run the same shape with a share of the load, such as 10%",
    };

    private readonly Option<string[]> _workflows = new("--workflow")
    {
        HelpName = "NAME",
        Description = "Take only this workflow, without those that it depends on. Repeat the option for more",
    };

    public void AddTo(Command command)
    {
        Option[] options = changesLoad ? [_variables, _environments, _scale, _workflows] : [_variables,
            _environments];
        foreach (var option in options) command.Add(option);
    }

    /// <exception cref="Terminal.CliException">A file of <c>--env</c> cannot be read.</exception>
    public JobChanges Read(ParseResult parsed) => new()
    {
        Variables = parsed.GetValue(_variables) ?? [],
        Saved = [.. (parsed.GetValue(_environments) ?? []).Reverse().SelectMany(EnvironmentFile.Read)],
        Scale = changesLoad ? parsed.GetValue(_scale) : null,
        Workflows = changesLoad ? parsed.GetValue(_workflows) ?? [] : [],
    };
}
