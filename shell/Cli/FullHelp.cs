using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>The usual help, then what a command has to say beyond it.</summary>
internal sealed class FullHelp(HelpAction usual) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        usual.Invoke(parseResult);
        var more = parseResult.CommandResult.Command switch
        {
            DescribedCommand command => command.More,
            RootCommand => CliProgram.More,
            _ => "",
        };
        if (more.Length > 0) parseResult.InvocationConfiguration.Output.WriteLine(more);
        return (int)ExitCode.Ok;
    }
}
