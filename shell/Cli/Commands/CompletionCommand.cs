using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands;

/// <summary>Prints the script with which a shell completes this program's command lines.</summary>
/// <remarks>The scripts ask the program itself, with the directive <c>[suggest]</c> of its parser.</remarks>
internal static class CompletionCommand
{
    private const string More = """
        Completes commands, options, file names and the ids of jobs. Jobs come from the gate
        at http://127.0.0.1:8400, if one answers at once.

        Add one of these lines to the file that your shell reads when it starts:
          bash   source <(hyperscale completion bash)        # ~/.bashrc
          zsh    source <(hyperscale completion zsh)         # ~/.zshrc, after compinit
          fish   hyperscale completion fish | source         # ~/.config/fish/config.fish

        Examples:
          hyperscale completion bash
        """;

    public static Command Create(CliContext context)
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh or fish" };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        var command = new DescribedCommand(
            "completion", "Print a script that completes commands in your shell", More)
        {
            shell,
        };
        command.SetAction(parsed =>
        {
            var name = $"completion/hyperscale.{parsed.GetRequiredValue(shell)}";
            using var script = new StreamReader(
                typeof(CompletionCommand).Assembly.GetManifestResourceStream(name)!);
            context.Out.Write(script.ReadToEnd());
            return (int)ExitCode.Ok;
        });
        return command;
    }
}
