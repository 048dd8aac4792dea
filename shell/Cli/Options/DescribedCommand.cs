using System.CommandLine;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>A command with more to say than fits its line in the list of commands.</summary>
internal sealed class DescribedCommand(string name, string description, string more)
    : Command(name, description)
{
    /// <summary>Explanation and examples, shown below the command's own help.</summary>
    public string More { get; } = more;
}
