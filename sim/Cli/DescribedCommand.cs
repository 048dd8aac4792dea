using System.CommandLine;

namespace Hyperscale.Det.Sim.Cli;

/// <param name="more">The explanation and the examples that end its help.</param>
internal sealed class DescribedCommand(string name, string description, string more)
    : Command(name, description)
{
    public string More => more;
}
