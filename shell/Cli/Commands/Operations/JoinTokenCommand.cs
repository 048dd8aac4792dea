using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Makes and revokes the join tokens of a cluster that has no cluster file.</summary>
internal static class JoinTokenCommand
{
    private const string More = """
        Prints the token, and adds its SHA-256 to the file that "join" in the gate's node file names. Copy
        that file to the other gates. They need no restart.

        With a cluster file, write joinTokens there instead: 'hyperscale setup' replaces the gates' file.

        Examples:
          hyperscale join-token fleet --datacenter dc-a --valid-for 720h --config gate-1.json
          hyperscale join-token fleet --revoke --config gate-1.json
        """;

    public static Command Create(CliContext context)
    {
        var name = new Argument<string>("NAME") { Description = "The token's name; the audit log has it" };
        var config = new Option<string>("--config")
        {
            HelpName = "FILE",
            Description = "A gate's configuration file",
            Required = true,
        };
        var datacenter = new Option<string?>("--datacenter")
        {
            HelpName = "NAME",
            Description = "The datacenter that workers join with the token",
        };
        var validFor = OptionParsers.Time(
            "--valid-for", JoinToken.ValidForMax, "For how long new workers can join with the token",
            Duration.FromMinutes(24 * 60));
        var revoke = new Option<bool>("--revoke") { Description = "Remove the token from the file" };
        var command = new DescribedCommand("join-token", "Make or revoke a token for workers to join", More)
        {
            name, config, datacenter, validFor, revoke,
        };
        command.SetAction(parsed =>
        {
            var (gate, token) = (Gate(parsed.GetRequiredValue(config)), parsed.GetRequiredValue(name));
            var expires = context.Time.GetUtcNow() + parsed.GetValue(validFor).ToTimeSpan();
            context.Out.WriteLine(parsed.GetValue(revoke)
                ? Revoke(gate.Join!.Tokens, token)
                : Add(gate, token, parsed.GetValue(datacenter) ?? "", expires));
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static NodeSettings Gate(string file) =>
        NodeSettingsReader.Read(file) is { Role: NodeRole.Gate, Join: not null } gate
            ? gate
            : throw Usage($"{file}: use the file of a gate that has the field \"join\"");

    private static string Add(NodeSettings gate, string name, string datacenter, DateTimeOffset expires)
    {
        if (!TokensFile.IsName(name)) throw Usage($"'{name}' is not allowed; use {TokensFile.NameGrammar}");
        var names = gate.Topology.Datacenters.Select(known => known.Name).ToList();
        if (!names.Contains(datacenter)) throw Usage($"--datacenter: use one of {string.Join(", ", names)}");
        var (file, trusted) = (gate.Join!.Tokens, gate.Tls!.Authority);
        var known = JoinTokensFile.Read(file);
        if (known.Any(token => token.Name == name))
            throw Usage($"{file}: has a token '{name}' already; choose another name, or revoke that one");
        var pin = JoinSecret.PinOf(LoadedCertificate.Certificates(TlsTexts.Read(trusted), trusted));
        var made = new JoinSecret(pin, JoinSecret.NewSecret());
        Write(file, [.. known, new JoinToken(name, datacenter, AccessToken.HashOf(made.Secret), expires)]);
        return made.Text;
    }

    private static string Revoke(string file, string name)
    {
        var known = JoinTokensFile.Read(file);
        if (known.All(token => token.Name != name)) throw Usage($"{file}: has no token '{name}'");
        Write(file, known.Where(token => token.Name != name));
        return $"revoked '{name}'; copy {file} to the other gates";
    }

    private static void Write(string file, IEnumerable<JoinToken> tokens)
    {
        try
        {
            JoinTokensFile.Write(file, tokens);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Usage($"{file}: cannot be written: {e.Message}");
        }
    }

    private static CliException Usage(string message) => new(ExitCode.Usage, message);
}
