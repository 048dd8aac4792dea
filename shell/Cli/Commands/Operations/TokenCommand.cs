using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class TokenCommand
{
    public static Command Create(CliContext context)
    {
        var name = new Argument<string>("NAME") { Description = "Who will use the token" };
        var role = new Option<string>("--role")
        {
            HelpName = "ROLE",
            Description = "read: see everything; submit: also submit and cancel jobs; operate: everything",
            DefaultValueFactory = _ => AccessRoles.Word(AccessRole.Submit),
        };
        var file = new Option<string>("--file")
        {
            HelpName = "FILE",
            Description = "The file with the tokens of a gate. It is made if it does not exist",
            DefaultValueFactory = _ => "tokens.json",
        };
        var ownOnly = new Option<bool>("--cancels-own-only")
        {
            Description = "The token may cancel only the jobs that it has submitted",
        };
        var command = new DescribedCommand("token", "Make a token for a person or a program", """
            Prints the token, and adds its name, role and SHA-256 to the file. Nobody can read the token from
            the file, so save it now. Set "tokens" in the node file of each gate to the file. A running gate
            reads the file again when it has changed.

            The commands that ask a gate take the token from the variable HYPERSCALE_TOKEN.

            Examples:
              hyperscale token ci --role submit --file tokens.json
            """)
        {
            name, role, ownOnly, file,
        };
        command.SetAction((parsed, _) => Task.FromResult(Run(
            parsed.GetRequiredValue(name), parsed.GetRequiredValue(role), parsed.GetRequiredValue(file),
            parsed.GetValue(ownOnly), context)));
        return command;
    }

    private static int Run(string name, string word, string file, bool ownOnly, CliContext context)
    {
        if (AccessRoles.Of(word) is not { } role)
            throw new CliException(
                ExitCode.Usage, $"--role: '{word}' is not a role; use {AccessRoles.Grammar}");
        if (!TokensFile.IsName(name))
            throw new CliException(ExitCode.Usage, $"'{name}' is not allowed; use {TokensFile.NameGrammar}");
        var known = File.Exists(file) ? TokensFile.Parse(TokensFile.ReadBytes(file), file) : [];
        if (known.Any(token => token.Name == name))
            throw new CliException(
                ExitCode.Usage,
                $"{file}: has a token of '{name}' already; choose another name, or remove that one first");
        var text = AccessToken.NewText();
        try
        {
            var token = new AccessToken(name, role, AccessToken.HashOf(text)) { CancelsOwnOnly = ownOnly };
            TokensFile.Write(file, [.. known, token]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{file}: cannot be written: {e.Message}");
        }

        context.Out.WriteLine(text);
        return (int)ExitCode.Ok;
    }
}
